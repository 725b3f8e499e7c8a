hansa_add_test(gate ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_gate.py)
hansa_add_test(gate.long ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_long.py)
hansa_add_test(gate.build ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_build.py)
hansa_add_test(registered ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/registered.py ${CMAKE_BINARY_DIR})
set_tests_properties(gate gate.build gate.long registered PROPERTIES LABELS long TIMEOUT 600 WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
  ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
