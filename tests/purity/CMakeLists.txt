hansa_add_test(purity ${CMAKE_COMMAND} -DROOT=${CMAKE_SOURCE_DIR} -P ${CMAKE_CURRENT_SOURCE_DIR}/purity.cmake)
set_tests_properties(purity PROPERTIES LABELS unit TIMEOUT 60)

hansa_add_test(includes ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/includes.py)
hansa_add_test(includes.faults ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_includes.py)
hansa_add_test(layout ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_layout.py)
hansa_add_test(starters ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_starters.py)
hansa_add_test(messages ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_messages.py)
set_tests_properties(messages includes includes.faults layout starters PROPERTIES LABELS unit TIMEOUT 60)
