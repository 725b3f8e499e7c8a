find_package(OpenSSL REQUIRED)
hansa_library(hansa_kubernetes_cluster LIGHT
  SOURCES api_client.cpp cluster_facts.cpp cluster_load.cpp cluster_view.cpp connection.cpp exec_plugin.cpp
    kubeconfig.cpp kubernetes_settings.cpp list_watch.cpp login.cpp node_match.cpp pod_pools.cpp pool_discovery.cpp
    node_models.cpp pod_size.cpp
    pool_settings.cpp quota_room.cpp rights.cpp transfer_problem.cpp url.cpp wait_limit.cpp yaml_json.cpp
  LINKS hansa_runs
  PRIVATE_LINKS OpenSSL::Crypto Threads::Threads sodium yaml)
