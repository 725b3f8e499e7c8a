# The command. No HTTP library, no configuration, threads for large uploads alone: it must start fast.
hansa_library(hansa_client LIGHT
  SOURCES args.cpp formats.cpp connections.cpp daemon.cpp response_reader.cpp outgoing_text.cpp problem.cpp directives.cpp other_directives.cpp begin_time.cpp submit_options.cpp sbatch_options.cpp
    sbatch_table.cpp sbatch_values.cpp submit_json.cpp submit_job.cpp job_numbers.cpp checkpoint_text.cpp slurm_format.cpp
    aliases.cpp alias_sbatch.cpp alias_squeue.cpp sinfo_columns.cpp squeue_columns.cpp alias_scancel.cpp alias_sinfo.cpp
    submit_shape.cpp table.cpp text_width.cpp times.cpp job_list.cpp cancel_jobs.cpp submit_files.cpp bundle.cpp results.cpp host_files.cpp host_download.cpp fetch_report.cpp quote_table.cpp verbs.cpp verb_submit.cpp verb_jobs.cpp
    verb_wait.cpp missing_report.cpp patience.cpp verb_acts.cpp verb_logs.cpp verb_fetch.cpp verb_sites.cpp verb_status.cpp verb_why.cpp verb_init.cpp verb_trust.cpp verb_check.cpp
    verb_audit.cpp verb_backup.cpp verb_token.cpp verb_policy.cpp script_paths.cpp submit_folder.cpp
    job_facts.cpp accounting_table.cpp alias_sacct.cpp alias_sacctmgr.cpp alias_seff.cpp scontrol_show.cpp alias_scontrol.cpp
    alias_srun.cpp steps/srun_options.cpp steps/step_plan.cpp steps/task_group.cpp steps/local_step.cpp steps/step_server.cpp
    alias_variables.cpp local_users.cpp squeue_filter.cpp squeue_steps.cpp
    amounts.cpp describe_script.cpp gather_form.cpp helper.cpp job_states.cpp job_wait.cpp work.cpp
    language.cpp output.cpp top_screen.cpp verb_web.cpp verb_help.cpp dispatch.cpp
  LINKS hansa_types
  PRIVATE_LINKS hansa_api_json hansa_bundle utf8proc)
target_compile_definitions(hansa_client PRIVATE HANSA_VERSION="${PROJECT_VERSION}")

file(GLOB sources_with_texts *.cpp *.hpp)
add_custom_command(OUTPUT chinese.checked BYPRODUCTS chinese.inc
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/texts.py ${CMAKE_CURRENT_SOURCE_DIR}/chinese.po chinese.checked
  COMMAND ${CMAKE_COMMAND} -E copy_if_different chinese.checked chinese.inc
  DEPENDS texts.py chinese.po ${sources_with_texts})
add_custom_target(translations DEPENDS chinese.checked)
add_dependencies(hansa_client translations)
target_include_directories(hansa_client PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

# Linked by hansa-tls alone.
find_package(OpenSSL REQUIRED)
hansa_library(hansa_tls_pipe SOURCES tls_pipe.cpp LINKS hansa_types PRIVATE_LINKS OpenSSL::SSL)
