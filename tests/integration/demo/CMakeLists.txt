# The demo as people run it, but without a terminal: it fails if any of its jobs ends otherwise than it should.
add_test(NAME demo COMMAND ${CMAKE_SOURCE_DIR}/deploy/demo/run ${CMAKE_BINARY_DIR} --plain)
set_tests_properties(demo PROPERTIES LABELS "integration;long" TIMEOUT 1800 RUN_SERIAL ON)
add_test(NAME demo.east_west COMMAND ${CMAKE_SOURCE_DIR}/deploy/demo/run ${CMAKE_BINARY_DIR} --plain --scenario east-west)
set_tests_properties(demo.east_west PROPERTIES LABELS "integration;long" TIMEOUT 1800 RUN_SERIAL ON)
# Two sites on a real Slurm, two on processes.
add_test(NAME slurm.demo COMMAND ${CMAKE_SOURCE_DIR}/deploy/demo/mixed.py ${CMAKE_BINARY_DIR})
set_tests_properties(slurm.demo PROPERTIES LABELS "slurm;integration;long" TIMEOUT 1800 RUN_SERIAL ON)
# The platform, used as its printed instructions say.
add_test(NAME demo.platform COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_platform.py)
set_tests_properties(demo.platform PROPERTIES LABELS "integration;long" TIMEOUT 900 ENVIRONMENT HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
