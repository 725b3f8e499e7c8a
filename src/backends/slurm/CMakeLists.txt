hansa_library(hansa_backend_slurm LIGHT
  SOURCES node_execs.cpp organisation_accounts.cpp alarms.cpp command_runner.cpp slurm_backend.cpp slurm_commands.cpp slurm_ends.cpp slurm_load.cpp
    slurm_outlook.cpp slurm_pools.cpp known_cluster.cpp slurm_survey.cpp
    measured_cards.cpp slurm_cards.cpp slurm_request.cpp slurm_run.cpp slurm_settings.cpp slurm_starts.cpp
    slurm_steps.cpp slurm_supervisor.cpp
    slurm_glances.cpp slurm_rounds.cpp slurm_text.cpp slurm_limits.cpp slurm_trial.cpp
    preemption.cpp slurm_notices.cpp waiting_owners.cpp
    partition_rules.cpp slurm_access.cpp slurm_submitter.cpp fence.cpp slurm_takeover.cpp
  LINKS hansa_runs hansa_shim_core)
