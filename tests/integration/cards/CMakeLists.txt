# Imitated nodes of five vendors, each in a mount namespace of its own.
function(card_test name subject)
  hansa_add_test(cards.${name} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v ${ARGN})
  set_tests_properties(cards.${name} PROPERTIES LABELS integration TIMEOUT 900 COST 100
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endfunction()

card_test(vendors vendors)
card_test(drivers drivers)
card_test(faults faults Nvidia)
card_test(faults.rest faults Amd Hygon Ascend Cambricon)
card_test(slurm slurm)
set_tests_properties(cards.slurm PROPERTIES LABELS "slurm;integration;long" RESOURCE_GROUPS slurm:1)
