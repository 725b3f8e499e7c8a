// The table [kubernetes] of hansad.toml. Lists of "pool=value" are read with values_for_pool().
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "src/backends/shared/backend_key.hpp"

namespace hansa {

struct KubernetesSettings {
  std::string kubeconfig;      // empty: the service account of the daemon's own pod
  std::string context;         // empty: the current one
  std::string namespace_name;  // empty: the context's

  std::string listen = "0.0.0.0:0";  // for pods; port 0: one that is chosen once and then kept
  std::string advertise;             // the address that pods dial; empty: ours on the route to the API server

  std::vector<std::string> resources;       // "a100=nvidia.com/gpu"
  std::vector<std::string> selectors;       // "a100=nvidia.com/gpu.product=A100"
  std::vector<std::string> tolerations;     // "a100=nvidia.com/gpu:NoSchedule"
  std::vector<std::string> templates;       // "a100=/etc/hansa/pod.yaml"
  std::vector<std::string> default_images;  // "*=hub.example/base:1"

  std::string registry;            // "hub.example/hansa" takes the images of jobs; "http://…" if it has no TLS
  std::string registry_auth_file;  // skopeo's login for that registry
  std::string volume_claim;        // holds the volumes of jobs; empty: each pod gets a copy
  std::string programs;            // holds ARCHITECTURE/hansa-pod and the like; empty: beside hansa-shim

  std::string lend_priority_class;               // the PriorityClass of lent pods; empty: that of other pods
  Duration lend_copy = std::chrono::minutes(2);  // time to copy a lent pod's files after its notice has ended

  bool network_policies_enforced = false;  // the operator declares this; Hansa does not test it

  Duration start_timeout = std::chrono::seconds(120);  // how long a known obstacle may keep a run from starting
  Duration pull_timeout = std::chrono::minutes(30);    // how long a node may take to start a pod's containers

  bool operator==(const KubernetesSettings&) const = default;
};

std::vector<BackendKey> kubernetes_keys();
bool is_namespace_name(std::string_view text);

}  // namespace hansa
