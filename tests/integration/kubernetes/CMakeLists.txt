# Real daemons against one real Kubernetes, which the first of these tests starts and the last one ends.
set(cluster ${CMAKE_CURRENT_SOURCE_DIR}/cluster ${CMAKE_BINARY_DIR}/kubernetes-cluster)

function(kubernetes_test name fixture)
  hansa_add_test(kubernetes.${name} ${ARGN})
  set_tests_properties(kubernetes.${name} PROPERTIES ${fixture} kubernetes LABELS "kubernetes;integration;long"
    RESOURCE_LOCK kubernetes TIMEOUT 1200 COST 200 SKIP_RETURN_CODE 77
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endfunction()

kubernetes_test(up FIXTURES_SETUP ${cluster} up)
kubernetes_test(down FIXTURES_CLEANUP ${cluster} down)
kubernetes_test(backend_contract FIXTURES_REQUIRED ${cluster} run
  ${CMAKE_SOURCE_DIR}/tests/contract/backend/in_shards 3 $<TARGET_FILE:kubernetes_contract_test>)
foreach(subject IN ITEMS setup plans jobs obstacles lending outages inside)
  kubernetes_test(${subject} FIXTURES_REQUIRED ${cluster} run ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v)
endforeach()
kubernetes_test(demo FIXTURES_REQUIRED ${cluster} run sh -c
  [[exec "$0" "$1" --kubeconfig "$HANSA_TEST_CLUSTER/tenant.conf" --image "$HANSA_TEST_IMAGE"]]
  ${CMAKE_SOURCE_DIR}/deploy/demo/on_kubernetes.py ${CMAKE_BINARY_DIR})
kubernetes_test(data FIXTURES_REQUIRED ${cluster} run ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_data.py -v)
kubernetes_test(stories FIXTURES_REQUIRED ${cluster} run
  ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/../stories/test_kubernetes.py -v)
