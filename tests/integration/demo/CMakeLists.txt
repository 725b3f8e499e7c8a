# The demo as people run it, but without a terminal.
hansa_add_test(demo python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_story.py -v Story Replay Exits)
hansa_add_test(demo.east_west python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_story.py -v EastWest)
set_tests_properties(demo demo.east_west PROPERTIES LABELS "integration;long" TIMEOUT 1800 COST 100
  ENVIRONMENT HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
# Two sites on a real Slurm, two on processes.
hansa_add_test(slurm.demo ${CMAKE_SOURCE_DIR}/deploy/demo/mixed.py ${CMAKE_BINARY_DIR})
set_tests_properties(slurm.demo PROPERTIES LABELS "slurm;integration;long" TIMEOUT 1800 RESOURCE_GROUPS slurm:2)
# The platform, used as its printed instructions say.
hansa_add_test(demo.platform python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_platform.py -v)
set_tests_properties(demo.platform PROPERTIES LABELS "integration;long" TIMEOUT 900 ENVIRONMENT HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
