# What the daemon and the wrapper share. It knows only reasons of Hansa, so that the wrapper starts in a millisecond.
hansa_library(hansa_run_files
  SOURCES batch_environment.cpp process_handle.cpp run_files.cpp run_signs.cpp run_spec.cpp search_paths.cpp
    isolation.cpp process_origin.cpp run_mounts.cpp start_claim.cpp
  LINKS hansa_reasons)

# What the backends share.
hansa_library(hansa_runs LIGHT
  SOURCES accelerator_chips.cpp job_trials.cpp
    accelerators.cpp account.cpp allocation_text.cpp disk_use.cpp hidden_runs.cpp job_mounts.cpp mount_settings.cpp
    host_environment.cpp job_commands.cpp job_environment.cpp option_variables.cpp other_files.cpp run_disk.cpp
    run_folders.cpp run_layout.cpp run_sight.cpp shim_backend.cpp site_software.cpp slurm_environment.cpp sweeper.cpp
  LINKS hansa_types hansa_event_loop hansa_run_files hansa_step_log
  PRIVATE_LINKS hansa_bundle hansa_wire Threads::Threads)
