# The suite that every backend passes.
add_library(backend_contract OBJECT starts_and_ends_test.cpp claims_and_stops_test.cpp restart_test.cpp real_jobs_test.cpp)
hansa_compile(test backend_contract)
target_link_libraries(backend_contract PUBLIC hansa_backends)
target_compile_definitions(backend_contract PUBLIC HANSA_SHIM_PATH="$<TARGET_FILE:hansa-shim>")
add_dependencies(backend_contract hansa-shim)

hansa_test(backend_contract_test SOURCES sites process_* exec_as_test LINKS backend_contract LABELS contract)

# Integration tests use them too.
add_executable(old_kernel ../../support/old_kernel.cpp)
add_executable(without_namespaces without_namespaces.cpp)
set_target_properties(old_kernel without_namespaces PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

# The same against a real Kubernetes. It runs among the integration tests, which share a cluster.
if(HANSA_OPTIMISED)
  hansa_test_program(kubernetes_contract_test SOURCES kubernetes_site LINKS backend_contract)
  add_dependencies(kubernetes_contract_test hansa-pod hansa-loader hansa)
endif()

# The same against a real Slurm, which it starts itself, without slurmdbd and with one. One Slurm does for many tests, but
# not behind those that have it lose its state.
hansa_test_program(slurm_contract_test SOURCES slurm_* LINKS backend_contract)
target_compile_definitions(slurm_contract_test PRIVATE HANSA_SLURM_TESTBED="${CMAKE_SOURCE_DIR}/deploy/slurm-testbed")

# The process backend once more, on a machine that lets it make no namespaces.
hansa_add_test(backend.without_namespaces without_namespaces $<TARGET_FILE:backend_contract_test>
  --gtest_filter=*process*:Process*)
set_tests_properties(backend.without_namespaces PROPERTIES LABELS contract TIMEOUT 600 SKIP_RETURN_CODE 77)

set(in_shards ${CMAKE_CURRENT_SOURCE_DIR}/in_shards 3 $<TARGET_FILE:slurm_contract_test>)
hansa_add_test(slurm.backend_contract ${in_shards} --gtest_filter=-SlurmLossTest.*)
hansa_add_test(slurm.accounting ${in_shards} --gtest_filter=-SlurmLossTest.*)
hansa_add_test(slurm.loss ${in_shards} --gtest_filter=SlurmLossTest.*)
set_tests_properties(slurm.backend_contract slurm.accounting slurm.loss PROPERTIES
  LABELS "slurm;long" TIMEOUT 900 RESOURCE_GROUPS slurm:1 COST 100)
set_tests_properties(slurm.accounting PROPERTIES ENVIRONMENT HANSA_SLURM_ACCOUNTING=1)
