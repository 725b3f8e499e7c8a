# The federation's supply and demand over time.
find_package(SQLite3 REQUIRED)
hansa_library(hansa_history_store SOURCES sample.cpp history_store.cpp
  LINKS hansa_types PRIVATE_LINKS hansa_store SQLite::SQLite3)
hansa_library(hansa_history SOURCES period.cpp report.cpp report_text.cpp spending.cpp metrics.cpp recorder.cpp
  LINKS hansa_history_store hansa_shares PRIVATE_LINKS hansa_api_json hansa_telemetry)
