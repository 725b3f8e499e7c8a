hansa_test(controller_test SOURCES answers_test.cpp cancel_test.cpp job_rights_test.cpp outdated_record_test.cpp policy_test.cpp pool_terms_test.cpp run_turns_test.cpp shares_test.cpp store_book_test.cpp use_test.cpp waiting_work_test.cpp
           LINKS hansa_controller hansa_wire hansa_planner hansa_placement hansa_policy LABELS unit)
# Each part of the brain by itself.
hansa_test(controller_parts_test SOURCES closed_pools_test.cpp custody_test.cpp files_links_test.cpp daemon_watch_test.cpp journal_marks_test.cpp hosting_test.cpp job_views_test.cpp maintenance_test.cpp
             placement_test.cpp reason_decisions_test.cpp restored_jobs_test.cpp
             site_actions_test.cpp site_health_test.cpp site_nodes_test.cpp trust_test.cpp used_epoch_test.cpp
           LINKS hansa_controller hansa_wire hansa_planner hansa_placement LABELS unit)
hansa_test(recorded_answers_test SOURCES answer_text.cpp recorded_answers_test.cpp LINKS sim_checks hansa_policy LABELS unit)
target_compile_definitions(recorded_answers_test PRIVATE HANSA_GOLDEN_DIR="${CMAKE_SOURCE_DIR}/tests/golden/controller")
