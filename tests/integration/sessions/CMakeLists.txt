# Workspaces, the idle stop, notebooks, and allocations at other sites.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(subject IN ITEMS allocations apps idle workspaces)
  add_test(NAME sessions.${subject} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(sessions.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
