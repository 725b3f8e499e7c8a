# The backends count the failures of cards with it too.
hansa_library(hansa_early_failures SOURCES api/early_failures.cpp LINKS hansa_types)

hansa_library(hansa_controller
  SOURCES closed_pools.cpp controller.cpp
    controller_events.cpp controller_marks.cpp files_links.cpp maintenance_plan.cpp
    controller_billing.cpp controller_calls.cpp controller_read_only.cpp store_book.cpp tally.cpp
    api/array_views.cpp api/confinement.cpp api/copy_views.cpp api/dependency_cycles.cpp api/job_actions.cpp api/job_lookup.cpp api/job_outlook.cpp api/job_queries.cpp api/job_selection.cpp api/job_submission.cpp api/job_views.cpp api/job_waits.cpp api/site_actions.cpp api/site_health.cpp api/site_queries.cpp
    api/guest_runs.cpp api/site_nodes.cpp
    custody/adopted_reruns.cpp custody/custody_service.cpp custody/daemon_watch.cpp custody/journal_guard.cpp
    custody/takeover_guard.cpp
    custody/journal_marks.cpp custody/restored_jobs.cpp custody/restored_lost_jobs.cpp custody/restored_runs.cpp controller_restore.cpp
    hosting/bid_responder.cpp hosting/guest_return.cpp hosting/maintenance_planner.cpp hosting/pool_offers.cpp
    hosting/reclaimer.cpp hosting/run_queue.cpp policy/site_lending.cpp
    placement/deadlines.cpp placement/eligibility.cpp placement/eligibility_needs.cpp
    placement/home_offers.cpp placement/market_facts.cpp placement/model_speeds.cpp placement/own_load.cpp
    placement/placer.cpp placement/promise_tracker.cpp placement/quotes.cpp placement/transfer_speeds.cpp
    controller_leave.cpp hosting/rental_planner.cpp hosting/rental_service.cpp placement/placer_rentals.cpp
    placement/rental_choice.cpp placement/waiting_work.cpp
    policy/guest_use.cpp policy/pool_access.cpp policy/unpriced_pools.cpp policy/site_policy.cpp policy/user_quotas.cpp policy/user_use.cpp
    shares/fair_shares.cpp shares/journal_shares.cpp shares/share_records.cpp shares/usage_meter.cpp
    trust/peer_directory.cpp trust/site_checks.cpp trust/trust_service.cpp
  LINKS hansa_admission hansa_billing hansa_copies hansa_early_failures hansa_handoff hansa_market hansa_membership)
