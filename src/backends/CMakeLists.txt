# What the daemon and the wrapper share, and the wrapper itself: neither knows anything else of Hansa, so that the
# wrapper starts in a millisecond.
hansa_library(hansa_run_files SOURCES process/run_files.cpp process/run_signs.cpp process/run_spec.cpp process/claim.cpp
  process/process_handle.cpp process/remnants.cpp process/private_view.cpp process/search_paths.cpp
  process/batch_environment.cpp process/user_wrapper.cpp process/shim/run_cgroups.cpp)
hansa_library(hansa_shim_core
  SOURCES process/shim/job_launch.cpp process/shim/remains.cpp process/shim/run_guard.cpp process/shim/wrapper.cpp
    process/shim/folder_streams.cpp process/shim/run_socket.cpp process/shim/exec_as.cpp process/shim/steps.cpp
    process/shim/batch_script.cpp
  LINKS hansa_run_files)

# The configuration checks with it which devices belong to which pool.
hansa_library(hansa_accelerators LIGHT
  SOURCES process/accelerators.cpp process/allocation_text.cpp process/machine_devices.cpp
  LINKS hansa_types)

# Whose cgroups the daemon may use, and scopes of systemd for its jobs.
hansa_library(hansa_cgroups LIGHT
  SOURCES process/cgroup_files.cpp process/cgroup_way.cpp process/systemd_scope.cpp
  LINKS hansa_types
  PRIVATE_LINKS PkgConfig::SYSTEMD)

hansa_library(hansa_backends LIGHT
  SOURCES
    registry.cpp shim_backend.cpp
    process/account.cpp process/cgroup_probe.cpp process/disk_use.cpp process/event_loop.cpp process/other_files.cpp process/run_disk.cpp
    process/host_environment.cpp process/job_environment.cpp process/slurm_environment.cpp process/process_backend.cpp
    process/run_ends.cpp process/run_folders.cpp process/run_layout.cpp process/run_sight.cpp process/run_start.cpp
    process/run_supervisor.cpp process/sweeper.cpp
    slurm/alarms.cpp slurm/command_runner.cpp slurm/slurm_backend.cpp slurm/slurm_commands.cpp slurm/slurm_ends.cpp
    slurm/slurm_load.cpp slurm/slurm_outlook.cpp slurm/slurm_run.cpp slurm/slurm_starts.cpp
    slurm/slurm_supervisor.cpp slurm/slurm_text.cpp
    fake/fake_backend.cpp fake/fake_commands.cpp fake/fake_machine.cpp fake/fake_run.cpp fake/fake_script.cpp
    process/hidden_runs.cpp process/job_commands.cpp process/scope_queue.cpp slurm/slurm_request.cpp slurm/slurm_pools.cpp site_software.cpp
    process/option_variables.cpp process/run_steps.cpp slurm/slurm_steps.cpp
  LINKS hansa_types hansa_run_files hansa_accelerators hansa_cgroups
  PRIVATE_LINKS hansa_bundle hansa_shim_core hansa_wire Threads::Threads)
