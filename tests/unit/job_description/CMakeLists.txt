hansa_test(job_description_test
  SOURCES args_test.cpp begin_time_test.cpp directives_test.cpp formats_test.cpp sbatch_scripts_test.cpp
    job_needs_test.cpp module_file_test.cpp submit_form_test.cpp wish_options_test.cpp
  LINKS hansa_job_description LABELS unit)
