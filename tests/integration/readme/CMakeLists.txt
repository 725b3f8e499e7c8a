hansa_add_test(readme ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_readme.py -v)
set_tests_properties(readme PROPERTIES LABELS integration TIMEOUT 600
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

hansa_add_test(bad_morning ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_bad_morning.py -v)
set_tests_properties(bad_morning PROPERTIES LABELS integration TIMEOUT 600
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

hansa_add_test(open_a_platform ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_open_a_platform.py -v)
set_tests_properties(open_a_platform PROPERTIES LABELS integration TIMEOUT 600
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
