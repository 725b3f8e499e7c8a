# Several real daemons on loopback. Each file is one ctest; its own summary names the sentence that failed.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
file(GLOB suites CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
list(TRANSFORM suites REPLACE "^test_(.*)\\.py$" "\\1")
foreach(subject IN LISTS suites)
  add_test(NAME federation.${subject} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(federation.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50 SKIP_RETURN_CODE 77
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
