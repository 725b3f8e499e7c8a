# Tests that start a Slurm say RESOURCE_GROUPS slurm:1. The file says how many of them run at a time.
set(CTEST_RESOURCE_SPEC_FILE ${CMAKE_SOURCE_DIR}/tests/resources.json)

find_package(Python3 REQUIRED COMPONENTS Interpreter)

# hansa_add_test(name program [argument…]): a ctest that also reports its CPU time. The program may be a target.
function(hansa_add_test name program)
  if(TARGET ${program})
    set(program $<TARGET_FILE:${program}>)
  endif()
  add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} -IS ${CMAKE_SOURCE_DIR}/tests/lint/timed.py ${program} ${ARGN})
endfunction()

# hansa_test_program(name SOURCES pattern… LINKS …): a GoogleTest program in tests/ of the build folder. Its sources
# are one unit, and a pattern names them without their .cpp.
function(hansa_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name})
  list(JOIN ARG_SOURCES " " unit)
  hansa_units(${name} "${unit}")
  hansa_compile(test ${name})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} GTest::gmock GTest::gtest_main)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
endfunction()

# hansa_test(name SOURCES pattern… LINKS … [LABELS …] [TIMEOUT s] [SCALE pattern…]): one program, one ctest.
# SCALE names tests that do the same thing thousands of times. They are the ctest NAME_scale, in the optimised build alone.
function(hansa_test name)
  cmake_parse_arguments(ARG "" "TIMEOUT" "SOURCES;LINKS;LABELS;SCALE" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 600)
  endif()
  if(HANSA_SANITIZE)  # it makes a simulation many times as slow
    math(EXPR ARG_TIMEOUT "${ARG_TIMEOUT} * 4")
  endif()
  list(JOIN ARG_SCALE ":" scale)
  hansa_test_program(${name} SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  hansa_add_test(${name} ${name} --gtest_filter=-${scale})
  set_tests_properties(${name} PROPERTIES LABELS "${ARG_LABELS}" TIMEOUT ${ARG_TIMEOUT})
  if(ARG_SCALE AND HANSA_OPTIMISED)
    hansa_add_test(${name}_scale ${name} --gtest_filter=${scale})
    set_tests_properties(${name}_scale PROPERTIES LABELS scale TIMEOUT ${ARG_TIMEOUT}
      FAIL_REGULAR_EXPRESSION "Running 0 tests")
  endif()
endfunction()
