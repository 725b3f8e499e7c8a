add_subdirectory(cluster)
add_subdirectory(link)
add_subdirectory(pod)

find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
hansa_library(hansa_backend_kubernetes LIGHT
  SOURCES image_registry.cpp kubernetes_backend.cpp pod_calls.cpp pod_ends.cpp pod_link.cpp pod_manifest.cpp pod_plan.cpp
    pod_run.cpp pod_server.cpp pod_starts.cpp pod_state.cpp pod_supervisor.cpp programs.cpp
    failing_nodes.cpp network_policies.cpp pod_places.cpp pod_steering.cpp pod_tenancy.cpp
    pod_trial.cpp site_file.cpp earlier_pods.cpp
    checkpoint_shards.cpp claim_index.cpp image_layer.cpp open_image.cpp pod_claims.cpp pod_view.cpp pod_volumes.cpp
    template_wishes.cpp
  LINKS hansa_runs hansa_kubernetes_cluster hansa_pod_link
  PRIVATE_LINKS hansa_bundle hansa_images hansa_shim_core sodium OpenSSL::Crypto ZLIB::ZLIB)
