find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME packages.install COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_install.py)
set_tests_properties(packages.install PROPERTIES LABELS integration TIMEOUT 120)
