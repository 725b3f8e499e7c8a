# The program hansa-pod.
hansa_library(hansa_pod_core LIGHT
  SOURCES agent.cpp agent_files.cpp container_variables.cpp job_init.cpp task_client.cpp task_server.cpp
    claim_files.cpp view_files.cpp
  LINKS hansa_pod_link
  PRIVATE_LINKS hansa_run_steps hansa_bundle Threads::Threads)
