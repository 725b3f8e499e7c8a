# What the daemon and the programs in its pods share.
hansa_library(hansa_pod_link
  SOURCES file_puller.cpp file_server.cpp folder_entries.cpp messages.cpp
  LINKS hansa_channel hansa_run_files hansa_step_log hansa_types
  PRIVATE_LINKS hansa_bundle sodium Threads::Threads)
