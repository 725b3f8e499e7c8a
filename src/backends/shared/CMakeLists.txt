add_subdirectory(accelerators)

# What the daemon and the wrapper share. It knows only reasons and options of Hansa, so that the wrapper starts in a millisecond.
hansa_library(hansa_run_files
  SOURCES run/batch_environment.cpp run/process_handle.cpp run/run_files.cpp run/run_signs.cpp run/run_spec.cpp
    run/search_paths.cpp run/isolation.cpp run/process_origin.cpp run/run_mounts.cpp run/start_claim.cpp
    run/run_cards.cpp run/notice.cpp run/short_tmp.cpp run/run_limits.cpp disk/disk_use.cpp
  LINKS hansa_option_texts hansa_reasons hansa_subprocess)

# What the backends share.
hansa_library(hansa_runs LIGHT
  SOURCES cards/card_settings.cpp cards/card_streaks.cpp cards/node_cards.cpp job_trials.cpp environment/accelerators.cpp account.cpp sandbox.cpp
    guest_ids.cpp environment/user_mounts.cpp
    environment/allocation_text.cpp hidden_runs.cpp environment/job_mounts.cpp mount_settings.cpp
    environment/image_entrypoint.cpp
    environment/host_environment.cpp environment/job_commands.cpp environment/job_environment.cpp
    environment/option_variables.cpp disk/other_files.cpp disk/run_disk.cpp disk/run_folders.cpp run_layout.cpp
    run_sight.cpp shim_backend.cpp environment/site_software.cpp environment/slurm_environment.cpp disk/sweeper.cpp
    guests/guest_room.cpp guests/guest_shares.cpp guests/guest_trial.cpp guests/sandboxed_command.cpp
  LINKS hansa_types hansa_accelerators hansa_early_failures hansa_event_loop hansa_run_files hansa_step_log
  PRIVATE_LINKS hansa_bundle hansa_wire Threads::Threads)

# Encrypted connections between the daemon and its pods or nodes.
hansa_library(hansa_channel LIGHT SOURCES channel/channel.cpp LINKS hansa_run_files PRIVATE_LINKS sodium Threads::Threads)
