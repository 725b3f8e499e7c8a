find_package(OpenSSL REQUIRED)
hansa_test(cluster_test
  SOURCES api_client_test.cpp cluster_load_test.cpp kubeconfig_test.cpp list_watch_test.cpp mock_api.cpp
    pod_pools_test.cpp pod_size_test.cpp
  LINKS hansa_kubernetes_cluster OpenSSL::SSL
  LABELS unit)
