hansa_test(organisations_test SOURCES change_log_test.cpp directory_test.cpp platform_store_test.cpp LINKS hansa_platform LABELS unit)
