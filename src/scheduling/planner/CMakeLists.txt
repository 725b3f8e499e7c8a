find_package(absl REQUIRED)
hansa_library(hansa_planner
  SOURCES options.cpp pool_ledger.cpp reservation.cpp waiting_line.cpp node_groups.cpp profile.cpp quota.cpp timetable.cpp easy_planner.cpp
          easy_order.cpp easy_turns.cpp run_times.cpp easy_holds.cpp easy_growth.cpp easy_closed.cpp easy_estimates.cpp easy_invariants.cpp batch_planner.cpp
          easy_claims.cpp easy_counts.cpp victims.cpp
  LINKS hansa_types absl::btree absl::node_hash_map)
