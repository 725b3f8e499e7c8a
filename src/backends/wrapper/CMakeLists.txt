# The program hansa-shim, which claims a run's start and guards its job.
hansa_library(hansa_shim_core
  SOURCES batch_script.cpp exec_as.cpp folder_streams.cpp job_launch.cpp private_view.cpp remains.cpp remnants.cpp
    run_cgroups.cpp run_guard.cpp run_socket.cpp steps.cpp user_wrapper.cpp wrapper.cpp
    guest_init.cpp job_folders.cpp job_view.cpp namespaces.cpp outbound_network.cpp
    cdi_devices.cpp cdi_spec.cpp job_root.cpp mount_tree.cpp mount_trial.cpp mounted_steps.cpp new_root.cpp
  LINKS hansa_run_files
  PRIVATE_LINKS yaml)

# Apart, as the wrapper itself needs neither this nor all of Hansa's types.
hansa_library(hansa_run_steps LIGHT SOURCES run_steps.cpp LINKS hansa_shim_core hansa_types)
