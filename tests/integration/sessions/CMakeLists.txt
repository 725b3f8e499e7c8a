# Workspaces, the idle stop, notebooks, development machines, and allocations at other sites.
foreach(subject IN ITEMS allocations apps full_disk idle laptop lasting_packages lost_output machine_life machines tutorial workspace_copies workspaces)
  hansa_add_test(sessions.${subject} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v)
  set_tests_properties(sessions.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
