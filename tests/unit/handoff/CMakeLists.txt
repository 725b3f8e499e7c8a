hansa_test(handoff_test
  SOURCES bidder_test.cpp by_id_test.cpp checkpoint_test.cpp older_journal_test.cpp host_award_test.cpp host_cancel_test.cpp host_end_test.cpp host_restart_test.cpp host_lease_test.cpp
          forget_test.cpp invariants_test.cpp origin_answer_test.cpp origin_array_test.cpp origin_checkpoint_test.cpp origin_place_test.cpp origin_results_test.cpp origin_user_test.cpp origin_lease_test.cpp origin_depend_test.cpp missing_results_test.cpp origin_finish_test.cpp
  LINKS hansa_handoff LABELS unit SCALE *AHundredThousand*)
