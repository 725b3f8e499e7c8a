hansa_test(serving_test SOURCES plan_test.cpp proxy_test.cpp LINKS hansa_serving LABELS unit)
