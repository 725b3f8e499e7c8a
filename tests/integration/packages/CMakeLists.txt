hansa_add_test(packages.install ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_install.py -v)
set_tests_properties(packages.install PROPERTIES LABELS integration TIMEOUT 600)
hansa_add_test(packages.archive ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_archive.py -v)
set_tests_properties(packages.archive PROPERTIES LABELS integration TIMEOUT 600 ENVIRONMENT HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
