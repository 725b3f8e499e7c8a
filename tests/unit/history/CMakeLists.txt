hansa_test(history_test SOURCES period_test.cpp history_test.cpp spending_test.cpp
  LINKS hansa_history hansa_api_json LABELS unit)
