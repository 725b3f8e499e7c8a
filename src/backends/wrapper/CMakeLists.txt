# The program hansa-shim, which claims a run's start and guards its job.
hansa_library(hansa_shim_core
  SOURCES batch_script.cpp exec_as.cpp folder_streams.cpp job_launch.cpp private_view.cpp remains.cpp remnants.cpp
    run_cgroups.cpp run_guard.cpp run_socket.cpp steps.cpp user_wrapper.cpp wrapper.cpp
    guest_init.cpp job_view.cpp namespaces.cpp outbound_network.cpp
  LINKS hansa_run_files)
