find_package(rapidcheck REQUIRED)
hansa_test(planner_test
  SOURCES pool_ledger_test.cpp reservation_test.cpp waiting_line_test.cpp profile_test.cpp easy_planner_test.cpp
          easy_holds_test.cpp easy_estimates_test.cpp easy_properties_test.cpp easy_scale_test.cpp easy_invariants_test.cpp
          easy_claims_test.cpp easy_order_test.cpp easy_turns_test.cpp batch_planner_test.cpp quota_test.cpp easy_counts_test.cpp
  LINKS hansa_planner rapidcheck LABELS unit SCALE EasyScale.*)
