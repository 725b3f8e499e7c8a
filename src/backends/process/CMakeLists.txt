hansa_library(hansa_backend_process LIGHT
  SOURCES cgroup_files.cpp cgroup_probe.cpp cgroup_way.cpp machine_devices.cpp played_nodes.cpp process_backend.cpp
    process_settings.cpp lost_wrappers.cpp run_ends.cpp run_start.cpp run_supervisor.cpp scope_queue.cpp
    job_isolation.cpp logind.cpp systemd_scope.cpp card_watch.cpp card_watch_failures.cpp failing_cards.cpp
    known_cards.cpp machine_pools.cpp trial_run.cpp guest_bounds.cpp
  LINKS hansa_runs hansa_run_steps
  PRIVATE_LINKS hansa_wire PkgConfig::SYSTEMD)
