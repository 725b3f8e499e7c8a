# Real daemons under faults. The short form's seeds are fixed: each strikes with every kind of fault that this machine lets us.
set(environment "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
function(chaos_test name timeout)
  hansa_add_test(chaos.${name} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${ARGN})
  set_tests_properties(chaos.${name} PROPERTIES LABELS integration TIMEOUT ${timeout} COST 50 ENVIRONMENT "${environment}")
endfunction()
chaos_test(short 900 chaos.py --short --seed 7)
chaos_test(kill_after_submit 900 kill_after_submit.py --jobs 500 --rounds 25)
chaos_test(judge 300 test_judge.py -v)
