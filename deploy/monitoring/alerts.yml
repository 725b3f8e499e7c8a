# Alert rules for Hansa sites. page: somebody must look now. ticket: tomorrow will do.
#
# A scrape job named hansa is expected: README.md shows it. ./dev monitoring runs alerts_test.yml against these rules.
groups:
  - name: hansa
    rules:
      - alert: HansaDown
        expr: up{job="hansa"} == 0
        for: 3m
        labels: {severity: page}
        annotations:
          summary: The daemon at {{ $labels.instance }} does not answer.
          action: On that machine, look at systemctl status hansad and journalctl -u hansad. Running jobs go on without it.

      - alert: HansaSiteNotWell
        expr: hansa_problems{severity="error"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} problems."
          action: hansa status at that site says what is wrong, since when, and what to do.

      - alert: HansaJobsKeepFailing
        expr: hansa_early_failures > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: >-
            Jobs of several users keep failing at {{ $labels.instance }}{{ with $labels.pool }},
            pool {{ . }}{{ end }}{{ with $labels.node }}, node {{ . }}{{ end }}.
          action: hansa nodes at that site names the last failure. Drain or repair the node.

      - alert: HansaMemberFailed
        expr: hansa_sites{state="failed"} > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} sites have not answered {{ $labels.instance }} for 15 minutes."
          action: hansa sites names them. Ask their operators. Jobs there wait, unless hansa site forget gives them up.

      - alert: HansaNoSiteConnected
        expr: hansa_sites_connected == 0 and on (instance) sum by (instance) (hansa_sites) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is connected to no other site."
          action: Check the network and the firewall of that site, then hansa site check SITE.

      - alert: HansaFilesPortClosed
        expr: hansa_sites_without_files > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} can exchange no files with {{ $value }} sites."
          action: hansa status names the sites, and hansa site check SITE the cause. Jobs with files avoid them meanwhile.

      - alert: HansaAcceleratorFaulty
        expr: hansa_accelerator_faulty > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "The accelerator {{ $labels.number }} ({{ $labels.id }}) of {{ $labels.node }} takes no jobs."
          action: hansa status at that site says why. It gets jobs again by itself once it is healthy and free.

      - alert: HansaResultsUndelivered
        expr: hansa_results_undelivered_oldest_seconds > 3600
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has had results for another site for {{ $value | humanizeDuration }}."
          action: Their origin does not acknowledge them. hansa queue there shows whose they are. They are kept.

      - alert: HansaQueueOld
        expr: hansa_queue_oldest_seconds > 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A job at {{ $labels.instance }} has been pending for {{ $value | humanizeDuration }}."
          action: hansa queue --state PENDING lists it, and hansa why ID says why no site takes it.

      - alert: HansaMembershipExpires
        expr: hansa_membership_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The membership of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}."
          action: Other members renew it by themselves. Check with hansa sites that one of them is connected.

      - alert: HansaTlsCertificateExpires
        expr: hansa_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}."
          action: Replace the files that tls_certificate and tls_key name. New connections get them at once.

      - alert: HansaBackupOld
        expr: time() - hansa_backup_timestamp_seconds > 2 * hansa_backup_interval_seconds
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The newest backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old."
          action: Run hansa status there, which says why backups fail. Then run hansa backup verify.

      - alert: HansaTooFewHolders
        expr: hansa_copy_holders < 2 and hansa_copy_holders_wanted >= 2
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Fewer than two members keep the copies of {{ $labels.instance }}. A restore could lose payments."
          action: hansa sites shows which links are missing, and hansa site check SITE finds the cause.

      - alert: HansaBudgetLow
        expr: hansa_budget_low == 1 or hansa_budget_jobs_waiting > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The budget {{ $labels.budget }} at {{ $labels.instance }} runs low, or jobs wait for it."
          action: Look at it with hansa budget show, and top it up with hansa budget add.

      - alert: HansaCreditNearlyUsed
        expr: hansa_credit_used > 0.9 * hansa_credit_limit
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.origin }} has used over 90 % of its credit at {{ $labels.instance }}."
          action: Close a bill and record its payment with hansa bill paid, or raise the limit in policy.toml.

      - alert: HansaChargeListsDiffer
        expr: hansa_charge_lists_differing > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} and another site have kept different lists of charges for an hour."
          action: hansa bill list names the site. Test the connection with hansa site check.

      - alert: HansaChargeListForked
        expr: hansa_charge_lists_forked > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has seen two different charges with one number."
          action: hansa bill list names the host. A copy of its state may be running; ask its operator before you sign a bill.

      - alert: HansaDiskLow
        expr: hansa_disk_free_bytes < 3 * hansa_disk_free_min_bytes or hansa_disk_free_bytes < 0.05 * hansa_disk_size_bytes
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left."
          action: Make room on the disk of the state folder. Below limits.disk_free_bytes_min the site takes in no new work.

      - alert: HansaMemoryLow
        expr: hansa_machine_memory_available_bytes < 0.05 * hansa_machine_memory_bytes
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The machine of {{ $labels.instance }} has {{ $value | humanize1024 }}B of memory left."
          action: Look for what takes it. If it is hansad itself, restart the daemon; running jobs go on.

      - alert: HansaJournalFails
        expr: increase(hansa_store_failures_total[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} could not write its journal."
          action: Look for disk errors with dmesg and smartctl. The site stops rather than lose what it has acknowledged.
