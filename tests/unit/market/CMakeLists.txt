hansa_test(market_test
  SOURCES admission_test.cpp explanation_test.cpp order_book_test.cpp passing_over_test.cpp call_quota_test.cpp reputation_test.cpp market_call_test.cpp
          market_waiting_test.cpp market_cost_test.cpp market_herd_test.cpp market_scale_test.cpp
  LINKS hansa_market hansa_placement LABELS unit SCALE Scale.*)
