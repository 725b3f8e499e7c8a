hansa_add_test(docs ${Python3_EXECUTABLE} -B -m unittest discover -s ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(docs PROPERTIES LABELS unit TIMEOUT 600)
