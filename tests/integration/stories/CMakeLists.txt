# The same stories on each backend, and behind centres. Those on Kubernetes are registered with the tests of its cluster.
foreach(backend IN ITEMS process slurm centres)
  hansa_add_test(stories.${backend} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${backend}.py -v)
  set_tests_properties(stories.${backend} PROPERTIES LABELS "integration;long" TIMEOUT 900 COST 100
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(stories.slurm PROPERTIES LABELS "slurm;integration;long" RESOURCE_GROUPS slurm:1)
