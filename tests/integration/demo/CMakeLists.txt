# The demo as people run it, but without a terminal: it fails if any of its jobs ends otherwise than it should.
hansa_add_test(demo ${CMAKE_SOURCE_DIR}/deploy/demo/run ${CMAKE_BINARY_DIR} --plain)
set_tests_properties(demo PROPERTIES LABELS "integration;long" TIMEOUT 1800 COST 100)
hansa_add_test(demo.east_west ${CMAKE_SOURCE_DIR}/deploy/demo/run ${CMAKE_BINARY_DIR} --plain --scenario east-west)
set_tests_properties(demo.east_west PROPERTIES LABELS "integration;long" TIMEOUT 1800 COST 100)
# Two sites on a real Slurm, two on processes.
hansa_add_test(slurm.demo ${CMAKE_SOURCE_DIR}/deploy/demo/mixed.py ${CMAKE_BINARY_DIR})
set_tests_properties(slurm.demo PROPERTIES LABELS "slurm;integration;long" TIMEOUT 1800 RESOURCE_GROUPS slurm:2)
# The platform, used as its printed instructions say.
hansa_add_test(demo.platform python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_platform.py -v)
set_tests_properties(demo.platform PROPERTIES LABELS "integration;long" TIMEOUT 900 ENVIRONMENT HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
