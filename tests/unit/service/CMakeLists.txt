hansa_test(service_test SOURCES failed_invariants_test.cpp request_limit_test.cpp workspace_catalogue_test.cpp LINKS hansa_service Threads::Threads LABELS unit)
