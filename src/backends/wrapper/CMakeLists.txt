# The program hansa-shim, which claims a run's start and guards its job.
hansa_library(hansa_shim_core
  SOURCES limits/folder_copy.cpp limits/guest_disk.cpp limits/limit_watch.cpp limits/loop_file.cpp
    as_at_home.cpp batch_script.cpp exec_as.cpp folder_streams.cpp job_launch.cpp root/private_view.cpp remains.cpp remnants.cpp
    memory_kills.cpp run_cgroups.cpp run_guard.cpp run_socket.cpp steps.cpp user_wrapper.cpp wrapper.cpp
    guest_init.cpp job_notice.cpp open_saves.cpp job_folders.cpp root/job_view.cpp namespaces.cpp outbound_network.cpp
    root/job_root.cpp root/mount_tree.cpp root/mount_trial.cpp mounted_steps.cpp root/new_root.cpp
    cards/cdi_devices.cpp cards/job_cards.cpp cards/slurm_cards.cpp shared_container.cpp
    use/sampler.cpp use/use_recorder.cpp use/use_watch.cpp idle/activity.cpp idle/idle_watch.cpp
    image/image_layer.cpp image/lasting_packages.cpp image/library_cache.cpp image/root_inside.cpp image/setup_step.cpp
    sandbox/call_filter.cpp sandbox/guest_routes.cpp sandbox/sandbox_trial.cpp
    exec/exec_command.cpp exec/exec_port.cpp exec/exec_resumption.cpp
    exec/exec_stream.cpp exec/exec_server.cpp exec/job_entry.cpp
  LINKS hansa_accelerators hansa_channel hansa_stream_frames hansa_run_files
  PRIVATE_LINKS seccomp)
hansa_embed_text(image/hansa_workspace.py)

# Apart, as the wrapper itself needs neither this nor all of Hansa's types.
hansa_library(hansa_run_steps LIGHT SOURCES run_steps.cpp LINKS hansa_shim_core hansa_types)
