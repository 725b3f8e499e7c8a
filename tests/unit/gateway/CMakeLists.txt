find_package(nlohmann_json REQUIRED)
add_library(hansa_fake_api STATIC EXCLUDE_FROM_ALL fake_api.cpp)
hansa_compile(test hansa_fake_api)
target_link_libraries(hansa_fake_api PUBLIC hansa_types Threads::Threads)
target_include_directories(hansa_fake_api PUBLIC ${CMAKE_SOURCE_DIR})
hansa_test(gateway_test
  SOURCES job_form_test.cpp http_test.cpp listen_test.cpp routes_test.cpp files_test.cpp run_files_test.cpp bounds_test.cpp streams_test.cpp openapi_test.cpp tokens_test.cpp ../../support/failing_sync.cpp
    rights_test.cpp user_shares_test.cpp app_origins_test.cpp visitor_address_test.cpp event_file_test.cpp
  LINKS hansa_gateway hansa_api_json hansa_wire hansa_bundle hansa_fake_api LABELS unit)
target_compile_definitions(gateway_test PRIVATE HANSA_RIGHTS_PAGE="${CMAKE_SOURCE_DIR}/docs/operators/rights.md")
