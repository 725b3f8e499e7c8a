hansa_test(pods_test
  SOURCES container_variables_test.cpp file_sync_test.cpp pod_manifest_test.cpp pod_run_test.cpp pod_server_test.cpp
    pod_state_test.cpp pod_steering_test.cpp
    checkpoint_shards_test.cpp pod_data_test.cpp
  LINKS hansa_backend_kubernetes hansa_pod_core
  LABELS unit)
