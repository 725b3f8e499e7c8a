# Imitated nodes of five vendors, each in a mount namespace of its own.
foreach(subject IN ITEMS vendors drivers faults slurm)
  hansa_add_test(cards.${subject} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v)
  set_tests_properties(cards.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(cards.slurm PROPERTIES LABELS "slurm;integration;long" RESOURCE_GROUPS slurm:1)
