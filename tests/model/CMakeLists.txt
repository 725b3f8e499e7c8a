# Every run of small worlds, with the Origin and Host that ship.
add_executable(model_explore
  model_explore.cpp planted.cpp canon.cpp cases.cpp deeds.cpp describe.cpp explore.cpp judge.cpp machine.cpp
  site.cpp site_users.cpp taken_out.cpp world.cpp)
target_link_libraries(model_explore PRIVATE hansa_protocol)
hansa_compile(full model_explore)
set_target_properties(model_explore PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_subdirectory(whole)

if(NOT HANSA_OPTIMISED)
  return()
endif()
hansa_add_test(model.cases model_explore --at-least 1000000)
hansa_add_test(model.first_states model_explore --budget 200000)  # as much of each case as CI has time for
hansa_add_test(model.planted model_explore --planted)
set_tests_properties(model.cases model.planted PROPERTIES LABELS long TIMEOUT 3600 COST 100)
