# A job's description as people write it: #SBATCH and #HANSA lines, variables and options. It prints nothing and asks no daemon.
find_package(nlohmann_json REQUIRED)
hansa_library(hansa_job_description LIGHT
  SOURCES args.cpp begin_time.cpp describe_script.cpp directives.cpp formats.cpp gather_form.cpp image_option.cpp other_directives.cpp
    sbatch_options.cpp sbatch_table.cpp sbatch_values.cpp script_paths.cpp submit_json.cpp submit_options.cpp
    mounts/mount_option.cpp
    repeated_options.cpp submit_shape.cpp submitter.cpp variant_options.cpp wish_options.cpp work.cpp
    needs/callback_address.cpp needs/called_programs.cpp needs/command_habits.cpp needs/elf_file.cpp needs/folder_needs.cpp
    needs/job_needs.cpp needs/module_needs.cpp needs/need_collector.cpp needs/python_environment.cpp needs/shell_expansion.cpp
    needs/installed_programs.cpp needs/shell_needs.cpp shell_words.cpp needs/source_needs.cpp
    needs/module_file.cpp needs/module_tree.cpp needs/conda_needs.cpp needs/python_habits.cpp needs/startup_files.cpp
  LINKS hansa_types nlohmann_json::nlohmann_json
  PRIVATE_LINKS hansa_api_json hansa_bundle hansa_images)
