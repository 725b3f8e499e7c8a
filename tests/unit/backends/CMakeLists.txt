hansa_test(backends_test
  SOURCES isolation_test.cpp run_files_test.cpp run_disk_test.cpp fake_machine_test.cpp registry_test.cpp run_signs_test.cpp slurm_environment_test.cpp
    guest_limits_test.cpp fence_test.cpp preemption_test.cpp
    accelerators_test.cpp card_reading_test.cpp failing_cards_test.cpp job_environment_test.cpp batch_environment_test.cpp
    slurm_text_test.cpp slurm_load_test.cpp slurm_pools_test.cpp slurm_commands_test.cpp slurm_run_test.cpp partition_rules_test.cpp
    cgroup_way_test.cpp event_loop_test.cpp machine_pools_test.cpp mounts_test.cpp systemd_scope_test.cpp
  LINKS hansa_backends hansa_wire PkgConfig::SYSTEMD
  LABELS unit)
