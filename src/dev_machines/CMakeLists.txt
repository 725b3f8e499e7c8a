# Development machines: workspaces with remembered settings, and the time at which each stops.
find_package(nlohmann_json REQUIRED)
hansa_library(hansa_dev_machines LIGHT
  SOURCES dev_machines.cpp machine_limit.cpp machine_settings.cpp machine_watch.cpp
  LINKS hansa_types hansa_job_description hansa_shares
  PRIVATE_LINKS hansa_api_json hansa_bundle hansa_stream_frames)
hansa_embed_text(run_machine.sh)
