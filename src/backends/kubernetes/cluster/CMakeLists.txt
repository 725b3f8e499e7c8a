# Only http_response.cpp compiles Boost.Beast.
find_package(Boost REQUIRED)
find_package(OpenSSL REQUIRED)
hansa_library(hansa_kubernetes_cluster LIGHT
  SOURCES api_client.cpp cluster_facts.cpp cluster_load.cpp cluster_view.cpp connection.cpp exec_plugin.cpp
    http_response.cpp kubeconfig.cpp kubernetes_settings.cpp list_watch.cpp login.cpp node_match.cpp pod_pools.cpp pool_discovery.cpp pool_settings.cpp
    proxy.cpp quota_room.cpp rights.cpp tls_context.cpp url.cpp wait_limit.cpp yaml_json.cpp
  LINKS hansa_runs
  PRIVATE_LINKS Boost::headers OpenSSL::SSL Threads::Threads sodium yaml)
set_source_files_properties(http_response.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
