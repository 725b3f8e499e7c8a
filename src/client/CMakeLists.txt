# Libraries of their own: hansa-simulate needs these two, and none of the verbs.
add_subdirectory(text)
add_subdirectory(http)

# The command. No HTTP library, no configuration, threads for large uploads alone: it must start fast.
hansa_library(hansa_client LIGHT
  SOURCES command/actions.cpp command/help.cpp command/helper.cpp command/local_users.cpp command/terminal.cpp
    billing/bill.cpp billing/bill_page.cpp billing/bill_tables.cpp billing/billing_words.cpp billing/budget.cpp
    billing/lending.cpp billing/org_pay.cpp billing/paper_page.cpp billing/statement_page.cpp
    billing/charges.cpp billing/export_text.cpp billing/focus.cpp billing/usage_records.cpp billing/org_money.cpp billing/voucher.cpp
    jobs/cancel_jobs.cpp jobs/checkpoint_text.cpp jobs/job_list.cpp jobs/job_numbers.cpp jobs/job_states.cpp
    billing/chosen_organisation.cpp billing/open_accounts.cpp billing/rental.cpp billing/selling.cpp verbs/org.cpp
    jobs/guests.cpp jobs/job_wait.cpp jobs/missing_report.cpp
    files/bundle.cpp files/dataset_files.cpp files/fetch_report.cpp files/host_download.cpp files/host_files.cpp files/image.cpp files/results.cpp
    files/input_credentials.cpp files/bucket_key.cpp files/bucket_list.cpp files/object_store.cpp files/submit_files.cpp
    slurm/steps/local_step.cpp slurm/steps/srun_options.cpp slurm/steps/step_image.cpp slurm/steps/step_plan.cpp slurm/steps/step_server.cpp
    submit/quote_table.cpp submit/submit_environment.cpp submit/submit_folder.cpp submit/submit_job.cpp
    submit/consent_check.cpp submit/withheld_variables.cpp
    submit/submit_needs.cpp submit/travel_option.cpp
    slurm/steps/mounted_step.cpp slurm/steps/pod_step.cpp slurm/steps/task_group.cpp
    slurm/steps/slurm_step.cpp slurm/steps/srun_variables.cpp slurm/steps/step_ledger.cpp slurm/step_facts.cpp
    slurm/accounting_table.cpp slurm/commands.cpp slurm/format.cpp slurm/job_facts.cpp slurm/sacct.cpp
    slurm/sshare.cpp slurm/sacctmgr.cpp slurm/sbatch.cpp slurm/scancel.cpp slurm/scontrol.cpp slurm/scontrol_show.cpp
    slurm/seff.cpp slurm/sinfo.cpp slurm/sinfo_columns.cpp slurm/squeue.cpp slurm/squeue_columns.cpp
    slurm/squeue_filter.cpp slurm/squeue_steps.cpp slurm/srun.cpp slurm/streamed_allocation.cpp slurm/variables.cpp
    verbs/at_terminal.cpp verbs/audit_list.cpp verbs/drain.cpp verbs/maintenance_text.cpp verbs/reclaim.cpp verbs/reload.cpp
    verbs/acts.cpp verbs/audit.cpp verbs/backup.cpp verbs/check.cpp verbs/fetch.cpp verbs/init.cpp verbs/jobs.cpp
    verbs/login.cpp verbs/logs.cpp verbs/nodes.cpp verbs/policy.cpp verbs/sites.cpp verbs/status.cpp verbs/submit.cpp verbs/token.cpp
    verbs/top_screen.cpp verbs/trust.cpp verbs/verbs.cpp verbs/wait.cpp verbs/web.cpp verbs/why.cpp
    files/volume.cpp files/volume_copy.cpp verbs/closing.cpp verbs/dataset.cpp verbs/workspace.cpp verbs/template.cpp
    files/merge_results.cpp files/sent_jobs.cpp submit/submit_mounts.cpp
    submit/brought_modules.cpp submit/job_survey.cpp submit/mount_proposal.cpp submit/project.cpp submit/project_file.cpp
    submit/project_plan.cpp submit/settled_findings.cpp verbs/prepare.cpp
    reach/forward.cpp reach/job_stream.cpp reach/lasting_stream.cpp reach/run_in_job.cpp reach/shell.cpp reach/ssh_config.cpp
    verbs/check_pools.cpp check/pool_check.cpp check/probe_files.cpp check/probe_run.cpp check/remedies.cpp
    jobs/anonymous.cpp jobs/job_use.cpp verbs/capacity_history.cpp dispatch.cpp
    submit/evidence.cpp submit/mount_groups.cpp submit/survey_evidence.cpp submit/written_passwords.cpp
    submit/workspace_copy.cpp verbs/machine.cpp verbs/services.cpp
    watch/new_evidence.cpp watch/run_findings.cpp watch/strace_log.cpp watch/system_files.cpp watch/watched_run.cpp
  LINKS hansa_client_http
  PRIVATE_LINKS hansa_accelerators hansa_stream_frames hansa_api_json hansa_bundle hansa_images hansa_step_log hansa_toml)
target_compile_definitions(hansa_client PRIVATE HANSA_VERSION="${PROJECT_VERSION}")

# The Python client starts sshd with the same script.
hansa_embed_text(../python/hansa/start_sshd.sh)
