# Printed bills and statements, requested top-ups, and the report on lending.
hansa_add_test(finance ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_finance.py -v)
set_tests_properties(finance PROPERTIES LABELS integration TIMEOUT 900 COST 30
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
