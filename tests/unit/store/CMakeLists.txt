find_package(SQLite3 REQUIRED)
hansa_test(store_test SOURCES charge_queries_test.cpp commit_queue_test.cpp request_interner_test.cpp released_journal_test.cpp
          schema_test.cpp upgrade_test.cpp
  LINKS hansa_store hansa_charges hansa_wire SQLite::SQLite3 LABELS unit)
target_compile_definitions(store_test PRIVATE HANSA_GOLDEN_DIR="${CMAKE_SOURCE_DIR}/tests/golden/journal")
