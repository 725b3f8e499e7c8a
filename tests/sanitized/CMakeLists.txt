# Integration tests with the programs of this build, hansad among them. The label `more` is for ./dev long address.
function(sanitized_tests labels)
  foreach(suite IN LISTS ARGN)
    cmake_path(GET suite PARENT_PATH folder)
    cmake_path(GET suite FILENAME subject)
    hansa_add_test(sanitized.${subject} ${CMAKE_CURRENT_SOURCE_DIR}/no_reports
      ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/tests/integration/${folder}/test_${subject}.py -v)
    set_tests_properties(sanitized.${subject} PROPERTIES LABELS "${labels}" TIMEOUT 1800 COST 50
      ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
  endforeach()
endfunction()
if(HANSA_SANITIZE)
  sanitized_tests("integration;long" jobs/handoff files/files jobs/restart)
  sanitized_tests("integration;long;more" operations/joining platform/tokens operations/policy jobs/checkpoint jobs/requeue
    files/fetch)
endif()

# Every build knows it, so that clang-tidy reads it.
add_library(caf_ordering OBJECT EXCLUDE_FROM_ALL caf_ordering.cpp)
if(HANSA_SANITIZE STREQUAL thread)
  target_link_libraries(hansad PRIVATE caf_ordering)
endif()
