# Ten times what a site can do, asked of real daemons: nothing is lost, no site is taken for failed, and who floods is told so.
add_executable(flood_peer flood_peer.cpp)
target_link_libraries(flood_peer PRIVATE hansa_site)
hansa_compile(light flood_peer)
set_target_properties(flood_peer PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
hansa_add_test(overload ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_overload.py -v)
set_tests_properties(overload PROPERTIES LABELS "integration;long" TIMEOUT 900 COST 100
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;HANSA_FLOOD_PEER=$<TARGET_FILE:flood_peer>;PYTHONDONTWRITEBYTECODE=1")
