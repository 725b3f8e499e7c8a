# promtool test rules alerts_test.yml: each alert fires for its trouble, and not for a site that is well.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a site that is well
    interval: 1m
    input_series:
      - {series: 'up{job="hansa", instance="taihu"}', values: '1x180'}
      - {series: 'hansa_problems{instance="taihu", severity="error"}', values: '0x180'}
      - {series: 'hansa_problems{instance="taihu", severity="warning"}', values: '1x180'}
      - {series: 'hansa_early_failures{instance="taihu"}', values: '0x180'}
      - {series: 'hansa_sites{instance="taihu", state="alive"}', values: '6x180'}
      - {series: 'hansa_sites{instance="taihu", state="failed"}', values: '0x180'}
      - {series: 'hansa_sites_connected{instance="taihu"}', values: '6x180'}
      - {series: 'hansa_sites_without_files{instance="taihu"}', values: '0x180'}
      - {series: 'hansa_copy_holders{instance="taihu"}', values: '2x180'}
      - {series: 'hansa_copy_holders_wanted{instance="taihu"}', values: '2x180'}
      - {series: 'hansa_results_undelivered_oldest_seconds{instance="taihu"}', values: '20x180'}
      - {series: 'hansa_queue_oldest_seconds{instance="taihu"}', values: '3600x180'}
      - {series: 'hansa_membership_expiry_timestamp_seconds{instance="taihu"}', values: '7776000x180'}
      - {series: 'hansa_tls_certificate_expiry_timestamp_seconds{instance="taihu"}', values: '7776000x180'}
      - {series: 'hansa_disk_free_bytes{instance="taihu"}', values: '5e11x180'}
      - {series: 'hansa_disk_free_min_bytes{instance="taihu"}', values: '1e9x180'}
      - {series: 'hansa_disk_size_bytes{instance="taihu"}', values: '1e12x180'}
      - {series: 'hansa_machine_memory_available_bytes{instance="taihu"}', values: '3e10x180'}
      - {series: 'hansa_machine_memory_bytes{instance="taihu"}', values: '6e10x180'}
      - {series: 'hansa_store_failures_total{instance="taihu"}', values: '0x180'}
      - {series: 'hansa_accelerator_faulty{instance="taihu", node="gpu1", number="3", id="davinci3"}', values: '0x180'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 2h, exp_samples: [{labels: '{}', value: 0}]}

  - name: a site without any other
    interval: 1m
    input_series:
      - {series: 'hansa_sites{instance="taihu", state="alive"}', values: '0x60'}
      - {series: 'hansa_sites_connected{instance="taihu"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 0}]}

  - name: a site whose only peer keeps its copies
    interval: 1m
    input_series:
      - {series: 'hansa_copy_holders{instance="taihu"}', values: '1x60'}
      - {series: 'hansa_copy_holders_wanted{instance="taihu"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 0}]}

  - name: the alert names the node on which jobs keep failing
    interval: 1m
    input_series:
      - {series: 'hansa_early_failures{instance="taihu", pool="a100", node="gpu3"}', values: '12x10'}
    alert_rule_test:
      - alertname: HansaJobsKeepFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page, instance: taihu, pool: a100, node: gpu3}
            exp_annotations:
              summary: Jobs of several users keep failing at taihu, pool a100, node gpu3.
              action: hansa nodes at that site names the last failure. Drain or repair the node.

  - name: everything is wrong
    interval: 1m
    input_series:
      - {series: 'up{job="hansa", instance="taihu"}', values: '0x180'}
      - {series: 'hansa_problems{instance="taihu", severity="error"}', values: '2x180'}
      - {series: 'hansa_early_failures{instance="taihu"}', values: '12x180'}
      - {series: 'hansa_sites{instance="taihu", state="failed"}', values: '1x180'}
      - {series: 'hansa_sites_connected{instance="taihu"}', values: '0x180'}
      - {series: 'hansa_sites_without_files{instance="taihu"}', values: '1x180'}
      - {series: 'hansa_copy_holders{instance="taihu"}', values: '1x180'}
      - {series: 'hansa_copy_holders_wanted{instance="taihu"}', values: '2x180'}
      - {series: 'hansa_results_undelivered_oldest_seconds{instance="taihu"}', values: '4000x180'}
      - {series: 'hansa_queue_oldest_seconds{instance="taihu"}', values: '90000x180'}
      - {series: 'hansa_membership_expiry_timestamp_seconds{instance="taihu"}', values: '864000x180'}
      - {series: 'hansa_tls_certificate_expiry_timestamp_seconds{instance="taihu"}', values: '864000x180'}
      - {series: 'hansa_budget_low{instance="taihu"}', values: '1x180'}
      - {series: 'hansa_credit_used{instance="taihu"}', values: '95x180'}
      - {series: 'hansa_credit_limit{instance="taihu"}', values: '100x180'}
      - {series: 'hansa_charge_lists_differing{instance="taihu"}', values: '1x180'}
      - {series: 'hansa_charge_lists_forked{instance="taihu"}', values: '1x180'}
      - {series: 'hansa_disk_free_bytes{instance="taihu"}', values: '2e9x180'}
      - {series: 'hansa_disk_free_min_bytes{instance="taihu"}', values: '1e9x180'}
      - {series: 'hansa_disk_size_bytes{instance="taihu"}', values: '1e12x180'}
      - {series: 'hansa_machine_memory_available_bytes{instance="taihu"}', values: '1e9x180'}
      - {series: 'hansa_machine_memory_bytes{instance="taihu"}', values: '6e10x180'}
      - {series: 'hansa_backup_timestamp_seconds{instance="taihu"}', values: '60x180'}
      - {series: 'hansa_backup_interval_seconds{instance="taihu"}', values: '600x180'}
      - {series: 'hansa_store_failures_total{instance="taihu"}', values: '0+1x180'}
      - {series: 'hansa_accelerator_faulty{instance="taihu", node="gpu1", number="3", id="davinci3"}', values: '1x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="HansaDown"}', value: 1}
          - {labels: '{alertname="HansaSiteNotWell"}', value: 1}
          - {labels: '{alertname="HansaJobsKeepFailing"}', value: 1}
          - {labels: '{alertname="HansaMemberFailed"}', value: 1}
          - {labels: '{alertname="HansaNoSiteConnected"}', value: 1}
          - {labels: '{alertname="HansaFilesPortClosed"}', value: 1}
          - {labels: '{alertname="HansaResultsUndelivered"}', value: 1}
          - {labels: '{alertname="HansaAcceleratorFaulty"}', value: 1}
          - {labels: '{alertname="HansaQueueOld"}', value: 1}
          - {labels: '{alertname="HansaMembershipExpires"}', value: 1}
          - {labels: '{alertname="HansaTlsCertificateExpires"}', value: 1}
          - {labels: '{alertname="HansaBackupOld"}', value: 1}
          - {labels: '{alertname="HansaTooFewHolders"}', value: 1}
          - {labels: '{alertname="HansaBudgetLow"}', value: 1}
          - {labels: '{alertname="HansaCreditNearlyUsed"}', value: 1}
          - {labels: '{alertname="HansaChargeListsDiffer"}', value: 1}
          - {labels: '{alertname="HansaChargeListForked"}', value: 1}
          - {labels: '{alertname="HansaDiskLow"}', value: 1}
          - {labels: '{alertname="HansaMemoryLow"}', value: 1}
          - {labels: '{alertname="HansaJournalFails"}', value: 1}
