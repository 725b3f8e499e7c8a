# Unit and contract tests are compiled once, in the build with sanitizers. The optimised build compiles what needs speed,
# and the others only for `./dev long optimised`: the target optimised_tests, and `ctest -C long`.
add_custom_target(optimised_tests)

# Tests that start a Slurm say RESOURCE_GROUPS slurm:1. The file says how many of them run at a time.
set(CTEST_RESOURCE_SPEC_FILE ${CMAKE_SOURCE_DIR}/tests/resources.json)

# hansa_test_program(name LINKS … SOURCES …): a GoogleTest program in tests/ of the build folder.
function(hansa_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  hansa_compile(test ${name})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} GTest::gmock GTest::gtest_main)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
endfunction()

# hansa_test(name LINKS … SOURCES … [LABELS …] [TIMEOUT s] [SCALE pattern… SCALE_SOURCES …]): one program, one ctest.
# SCALE names tests that do the same thing thousands of times, in which sanitizers find nothing new. They run in the
# optimised build instead, as the program NAME_scale, which is made of SCALE_SOURCES alone.
function(hansa_test name)
  cmake_parse_arguments(ARG "" "TIMEOUT" "SOURCES;LINKS;LABELS;SCALE;SCALE_SOURCES" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 600)
  endif()
  list(JOIN ARG_SCALE ":" scale)
  hansa_test_program(${name} SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  if(HANSA_SANITIZE)
    add_test(NAME ${name} COMMAND ${name} --gtest_filter=-${scale})
    set_tests_properties(${name} PROPERTIES LABELS "${ARG_LABELS}" TIMEOUT ${ARG_TIMEOUT})
    return()
  endif()
  set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  add_dependencies(optimised_tests ${name})
  add_test(NAME ${name} CONFIGURATIONS long COMMAND ${name})
  set_tests_properties(${name} PROPERTIES LABELS optimised TIMEOUT ${ARG_TIMEOUT})
  if(ARG_SCALE)
    hansa_test_program(${name}_scale SOURCES ${ARG_SCALE_SOURCES} LINKS ${ARG_LINKS})
    target_compile_definitions(${name}_scale PRIVATE $<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>)
    add_test(NAME ${name}_scale COMMAND ${name}_scale --gtest_filter=${scale})
    set_tests_properties(${name}_scale PROPERTIES LABELS scale TIMEOUT ${ARG_TIMEOUT}
      FAIL_REGULAR_EXPRESSION "Running 0 tests")
  endif()
endfunction()
