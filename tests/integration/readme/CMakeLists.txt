hansa_add_test(readme ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_readme.py -v)
set_tests_properties(readme PROPERTIES LABELS integration TIMEOUT 600
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
