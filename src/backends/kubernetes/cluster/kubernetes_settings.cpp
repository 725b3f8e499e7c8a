#include "src/backends/kubernetes/cluster/kubernetes_settings.hpp"

#include <algorithm>
#include <charconv>

#include "messages/allowed.hpp"

namespace hansa {
namespace {

using Kube = KubernetesSettings;

bool is_one_line(std::string_view text) {
  return std::ranges::none_of(text, [](unsigned char c) { return c < ' '; });
}
bool has_no_space(std::string_view text) {
  return is_one_line(text) && text.find(' ') == text.npos;
}
std::string_view after_pool(std::string_view text) {
  const auto equals = text.find('=');
  return equals == text.npos || equals == 0 ? "" : text.substr(equals + 1);
}
bool is_pool_word(std::string_view text) {
  return has_no_space(text) && !after_pool(text).empty();
}
bool is_pool_resource(std::string_view text) {
  return is_pool_word(text) && after_pool(text).find('/') != text.npos;
}
bool is_pool_selector(std::string_view text) {
  const auto label = after_pool(text);
  return has_no_space(text) && std::ranges::count(label, '=') == 1 && !label.starts_with('=');
}
bool is_pool_toleration(std::string_view text) {
  const auto colon = text.find(':');
  const auto effect = colon == text.npos ? "NoSchedule" : text.substr(colon + 1);
  return is_pool_word(text.substr(0, colon)) && !after_pool(text).starts_with('=') &&
         (effect == "NoSchedule" || effect == "NoExecute" || effect == "PreferNoSchedule");
}
bool is_claim_name(std::string_view text) {
  return text.size() <= 253 && !text.starts_with('.') &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == text.npos;
}
bool is_listen_address(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == text.npos || colon == 0 || !has_no_space(text) || text.find('/') != text.npos) return false;
  std::uint16_t port = 0;
  const auto read = std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
  return read.ec == std::errc() && read.ptr == text.data() + text.size();
}

std::string with_whole_path(std::string_view text, const BackendKey::PathChange& change) {
  return text.empty() ? "" : change(std::string(text));
}
std::string with_path_list(std::string_view text, const BackendKey::PathChange& change) {
  const auto colon = text.find(':');
  const auto first = with_whole_path(text.substr(0, colon), change);
  return colon == text.npos ? first : first + ":" + with_path_list(text.substr(colon + 1), change);
}
std::string with_pool_path(std::string_view text, const BackendKey::PathChange& change) {
  return std::string(text.substr(0, text.find('=') + 1)) + with_whole_path(after_pool(text), change);
}

constexpr auto path_or_empty = ReasonCode::allows_path_or_empty;

std::vector<BackendKey> kubernetes_access_keys() {
  using Key = BackendKey;
  return {
      {"kubernetes", "kubeconfig",
       "The kubeconfig with the cluster's address and the login, or several with ':' between them. Empty: the service "
       "account of the daemon's own pod.",
       Key::Text{&Kube::kubeconfig, path_or_empty,
                 [](std::string_view text) { return is_one_line(text) && text.size() < 4'096; }, with_path_list}},
      {"kubernetes", "context", "The context of the kubeconfig. Empty: the current one when the daemon starts.",
       Key::Text{&Kube::context, ReasonCode::allows_name, is_one_line}},
      {"kubernetes", "namespace", "The namespace of the jobs' pods. Empty: that of the context or the service account.",
       Key::Text{&Kube::namespace_name, ReasonCode::allows_namespace,
                 [](std::string_view text) { return text.empty() || is_namespace_name(text); }}},
      {"kubernetes", "listen", "Where the daemon listens for its pods. Port 0: one that is chosen once and then kept.",
       Key::Text{&Kube::listen, ReasonCode::allows_listen_address, is_listen_address}},
      {"kubernetes", "advertise",
       "The address that pods dial to reach the daemon. Empty: this machine's address on the way to the API server.",
       Key::Text{&Kube::advertise, ReasonCode::allows_advertised_address,
                 [](std::string_view text) { return has_no_space(text) && text.find('/') == text.npos; }}},
  };
}

std::vector<BackendKey> kubernetes_pool_keys() {
  using Key = BackendKey;
  return {
      {"kubernetes", "resources",
       "The extended resource of each pool's accelerators. A pool that is not named takes that of its model's vendor.",
       Key::List{
           &Kube::resources, {ReasonCode::allows_list, {{"example", R"(["a100=nvidia.com/gpu"])"}}}, is_pool_resource}},
      {"kubernetes", "selectors", "Labels that the nodes of a pool must have. The pool * means all pools.",
       Key::List{&Kube::selectors,
                 {ReasonCode::allows_list, {{"example", R"(["a100=nvidia.com/gpu.product=A100"])"}}},
                 is_pool_selector}},
      {"kubernetes", "tolerations",
       "Taints that a pool's pods tolerate, as KEY[=VALUE][:EFFECT]. A taint named after the pool's resource is always "
       "tolerated.",
       Key::List{&Kube::tolerations,
                 {ReasonCode::allows_list, {{"example", R"(["a100=dedicated=ai:NoSchedule"])"}}},
                 is_pool_toleration}},
      {"kubernetes", "templates",
       "The pod template of each pool: a YAML or JSON file with a Pod, a PodTemplate, or only metadata and spec.",
       Key::List{&Kube::templates,
                 {ReasonCode::allows_list, {{"example", R"(["a100=pod.yaml"])"}}},
                 [](std::string_view text) { return is_one_line(text) && !after_pool(text).empty(); },
                 with_pool_path}},
      {"kubernetes", "default_images",
       "The image of each pool for jobs that bring none. A pool without one takes no such jobs.",
       Key::List{&Kube::default_images,
                 {ReasonCode::allows_list, {{"example", R"(["*=hub.example/base:1"])"}}},
                 is_pool_word}},
  };
}

std::vector<BackendKey> kubernetes_start_keys() {
  using Key = BackendKey;
  return {
      {"kubernetes", "registry",
       "The repository through which the images of jobs reach the nodes; it begins with http:// if it has no TLS. "
       "Empty: none.",
       Key::Text{&Kube::registry, ReasonCode::allows_repository, has_no_space}},
      {"kubernetes", "registry_auth_file", "The login to that registry, as `skopeo login` writes it. Empty: none.",
       Key::Text{&Kube::registry_auth_file, path_or_empty, is_one_line, with_whole_path}},
      {"kubernetes", "volume_claim",
       "A PersistentVolumeClaim that all nodes can mount, for data sets, environments and read-only mounts. "
       "Without a claim, each pod gets its own copy of these files.",
       Key::Text{&Kube::volume_claim, ReasonCode::allows_name, is_claim_name}},
      {"kubernetes", "programs",
       "The folder with Hansa's programs for pods, in a subfolder for each architecture. Empty: beside hansa-shim.",
       Key::Text{&Kube::programs, path_or_empty, is_one_line, with_whole_path}},
      {"kubernetes", "network_policies_enforced",
       "Set this only if you know that the cluster enforces NetworkPolicies. The site then announces that each job has "
       "a separate network.",
       Key::Switch{&Kube::network_policies_enforced}},
      {"kubernetes", "lend_priority_class",
       "The PriorityClass of lent pods, low enough for the cluster's own pods to preempt them. Empty: that of the "
       "other "
       "pods.",
       Key::Text{&Kube::lend_priority_class, ReasonCode::allows_name, is_claim_name}},
      {"kubernetes", "lend_copy_s",
       "How long after its notice a preempted lent pod may take to copy its checkpoint and files to the daemon.",
       Key::Seconds{&Kube::lend_copy, 1, 86'400}},
      {"kubernetes", "start_timeout_s",
       "How long a known obstacle, such as a full quota or a missing image, may keep a run from starting.",
       Key::Seconds{&Kube::start_timeout, 1, 86'400}},
      {"kubernetes", "pull_timeout_s", "How long a node may take to pull a pod's image and start its containers.",
       Key::Seconds{&Kube::pull_timeout, 1, 86'400}},
  };
}

}  // namespace

bool is_namespace_name(std::string_view text) {
  return !text.empty() && text.size() <= 63 && !text.starts_with('-') && !text.ends_with('-') &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == text.npos;
}

std::vector<BackendKey> kubernetes_keys() {
  std::vector<BackendKey> keys;
  for (const auto& part : {kubernetes_access_keys(), kubernetes_pool_keys(), kubernetes_start_keys()})
    keys.insert(keys.end(), part.begin(), part.end());
  return keys;
}

}  // namespace hansa
