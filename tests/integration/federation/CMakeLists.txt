# Several real daemons on loopback. Each file is one ctest; its own summary names the sentence that failed.
file(GLOB suites CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
list(TRANSFORM suites REPLACE "^test_(.*)\\.py$" "\\1")
foreach(subject IN LISTS suites)
  hansa_add_test(federation.${subject} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v)
  set_tests_properties(federation.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50 SKIP_RETURN_CODE 77
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
# It needs up to seven minutes of CPU time, and the other tests may leave it a third of a core.
set_tests_properties(federation.page PROPERTIES TIMEOUT 2400 COST 100)

hansa_add_test(federation.replayed_month ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/tests/bench/capacity_history.py --brief)
set_tests_properties(federation.replayed_month PROPERTIES LABELS integration TIMEOUT 900
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
