#include "src/backends/kubernetes/kubernetes_backend.hpp"
#include "messages/preemption.hpp"

#include <cstring>
#include <sstream>

#include "hansa/types/architecture.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/pod_images.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/cluster/rights.hpp"
#include "src/backends/kubernetes/image_registry.hpp"
#include "src/backends/kubernetes/pod_supervisor.hpp"
#include "src/backends/kubernetes/site_file.hpp"
#include "src/backends/kubernetes/template_wishes.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

// Opens the pod programs of all architectures, as any node may join later. Missing ones fail only a declared pool.
Status open_all_programs(const BackendSettings& settings, Cluster& cluster) {
  const auto shim = find_shim(settings.shim_path);
  if (!shim) return shim.error();
  std::istringstream names{std::string(architecture_names)};
  for (std::string architecture; std::getline(names >> std::ws, architecture, ',');) {
    auto programs = open_programs(settings.own.of<KubernetesSettings>().programs, *shim, architecture);
    const auto declared = std::ranges::find(settings.pools, architecture, architecture_of);
    if (!programs && declared != settings.pools.end())
      return usage_error("pool " + declared->name + ": " + programs.error().text);
    if (programs) cluster.programs.emplace(architecture, std::move(*programs));
  }
  return success();
}

Result<Cluster> reach_cluster(const BackendSettings& settings, PoolFinder::Use use) {
  const auto& own = settings.own.of<KubernetesSettings>();
  auto client = ApiClient::open(own);
  if (!client) return client.error();
  Cluster cluster{.client = std::move(*client), .finder = PoolFinder(own, settings.pools, settings.state_folder, use)};
  auto found = cluster.finder.ask(*cluster.client, settings.site);
  if (!found) return found.error();
  if (const auto opened = open_all_programs(settings, cluster); !opened) return opened.error();
  cluster.take_pools(std::move(*found));
  return cluster;
}

// Learns by dry runs which sidecars the cluster adds to pods. Waiting jobs are planned right after the daemon's start,
// and their sizes must include those sidecars.
void learn_admission(Cluster& cluster, const SiteName& site) {
  bool is_news = false;
  for (const auto& pool : cluster.pools)
    is_news |= cluster.finder.learn_admitted(pool.pool.name, try_pod(cluster, pool, site).body);
  if (!is_news) return;
  if (auto found = cluster.finder.ask(*cluster.client, site)) cluster.take_pools(std::move(*found));
}

// Prefers the port of the daemon's last start, so that running pods need no new address.
Result<Fd> listen_for_pods(const KubernetesSettings& own, SiteFile& site) {
  auto address = parse_tcp_address(own.listen);
  if (!address) return usage_error("kubernetes.listen: '" + own.listen + "' is not an IP address with a port");
  auto as_before = *address;
  if (address->port() == 0) as_before.set_port(site.port);
  Fd listener = listen_tcp(as_before);
  if (!listener.valid()) listener = listen_tcp(*address);
  socklen_t size = address->size();
  if (!listener.valid() || ::getsockname(listener.get(), &address->any, &size) != 0)
    return refusal("kubernetes.listen: can't listen on " + own.listen + ": " + std::strerror(errno));
  site.port = address->port();
  return listener;
}

Result<std::string> address_for_pods(const KubernetesSettings& own, const ApiClient& client, std::uint16_t port) {
  if (parse_tcp_address(own.advertise)) return own.advertise;
  auto host = own.advertise.empty() ? own.listen.substr(0, own.listen.rfind(':')) : own.advertise;
  if (host == "0.0.0.0" || host == "[::]") host = client.local_address();
  if (host.find(':') != host.npos && !host.starts_with('[')) host = "[" + host + "]";
  const auto address = host + ":" + std::to_string(port);
  if (parse_tcp_address(address) && !host.starts_with("127.") && host != "[::1]") return address;
  return usage_error("pods can't dial this daemon at '" + host +
                     "': set kubernetes.advertise to an IP address of this machine that they reach");
}

// Offers no separate networks if any pool uses hostNetwork, because NetworkPolicies don't apply to those pods.
void offer_networks(const Cluster& cluster, BackendAbilities& abilities) {
  const auto is_open = [](const PodPool& pool) { return json_at(pool.pod_template, {"spec", "hostNetwork"}) == true; };
  if (std::ranges::any_of(cluster.pools, is_open)) return;
  abilities.labels.emplace_back(separate_network_label);
  abilities.networks = {GuestNetwork::outbound, GuestNetwork::none, GuestNetwork::internet};
  abilities.usual_network = GuestNetwork::internet;
}

BackendAbilities abilities_in(const Cluster& cluster, const BackendSettings& settings) {
  BackendAbilities abilities{.holds_leases = true,
                             .has_own_queue = true,
                             .labels = {mounts_folder_label, mounts_environments_label, user_mounts_label,
                                        workspaces_label, workspace_copies_label},
                             .limits = "set by Kubernetes",
                             .site_folders = {in_pod::root},
                             .shared_folders = settings.shared_paths,
                             .isolates_guests = true};
  for (const auto& [name, path] : settings.datasets) abilities.site_folders.push_back(path);
  for (const auto& label : labels_of_views(cluster.pools)) abilities.labels.push_back(label);
  if (settings.takes_images) abilities.labels.emplace_back(mounts_images_label);
  if (settings.own.of<KubernetesSettings>().registry.empty()) abilities.labels.emplace_back(pulls_images_label);
  for (const auto& each : cluster.pools) {
    abilities.pools.push_back(each.pool);
    if (each.default_image.empty()) abilities.labels.push_back(needs_image_label(each.pool.name));
  }
  announce_cuda(settings, abilities.pools, abilities.labels);
  abilities.labels.emplace_back(sandbox_label);
  abilities.bounds_guests = true;
  abilities.pools_come_and_go = settings.pools.empty();
  if (settings.own.of<KubernetesSettings>().network_policies_enforced) offer_networks(cluster, abilities);
  return abilities;
}

Status open_site(const BackendSettings& settings, const RunFolders& folders, Cluster& cluster) {
  const auto& own = settings.own.of<KubernetesSettings>();
  if (auto made = folders.make_root(); !made) return made;
  auto site = SiteFile::read(folders.root());
  cluster.is_new_folder = site.key.empty();
  if (cluster.is_new_folder) site.key = random_name() + random_name();
  auto listener = listen_for_pods(own, site);
  if (!listener) return listener.error();
  auto address = address_for_pods(own, *cluster.client, site.port);
  // While the API server is unreachable, the route to it may be unknown. The address of the last start then serves.
  if (!address && (cluster.finder.was_answered() || site.address.empty())) return address.error();
  if (address) site.address = std::move(*address);
  cluster.listener = std::move(*listener);
  cluster.daemon_address = site.address;
  cluster.key = site.key;
  cluster.site_file = site;
  return cluster.is_new_folder ? success() : site.write(folders.root());
}

Result<std::unique_ptr<Backend>> make_kubernetes_backend(const BackendSettings& settings) {
  auto cluster = reach_cluster(settings, PoolFinder::to_run);
  if (!cluster) return cluster.error();
  if (cluster->finder.was_answered()) learn_admission(*cluster, settings.site);
  const RunFolders folders(settings.state_folder);
  if (auto opened = open_site(settings, folders, *cluster); !opened) return opened.error();
  auto resolved = settings;
  auto abilities = abilities_in(*cluster, settings);
  resolved.pools = abilities.pools;
  resolved.environment_file.clear();
  resolved.own.of<MountSettings>().site_folders = abilities.site_folders;
  resolved.own.of<MountSettings>().shared_folders = abilities.shared_folders;
  return std::unique_ptr<Backend>(std::make_unique<PodSupervisor>(resolved, abilities, folders, std::move(*cluster)));
}

std::vector<std::string> obstacles_in_cluster(const BackendSettings& settings) {
  const auto& own = settings.own.of<KubernetesSettings>();
  const auto client = ApiClient::open(own);
  if (!client) return {client.error().text};
  auto obstacles = missing_rights(**client, own);
  if (!obstacles.empty()) return obstacles;
  if (const auto address = address_for_pods(own, **client, 1); !address) obstacles.push_back(address.error().text);
  const auto cluster = reach_cluster(settings, PoolFinder::to_check);
  if (!cluster) return {cluster.error().text};
  if (cluster->pools.empty()) {
    for (const auto& warning : cluster->warnings) obstacles.push_back(to_text(warning));
  }
  for (const auto& pool : cluster->pools) {
    auto reply = try_pod(*cluster, pool, settings.site);
    if (reply.ok() && !own.lend_priority_class.empty())
      reply = try_pod(*cluster, pool, settings.site, own.lend_priority_class);
    if (!reply.ok()) obstacles.push_back(reply.problem);
  }
  return obstacles;
}

// Whether lent pods get a lower priority than others, by a dry run of each. Assumes so if the cluster refuses either.
bool lends_at_lower_priority(const Cluster& cluster, const PodPool& pool, const BackendSettings& settings) {
  const auto& name = settings.own.of<KubernetesSettings>().lend_priority_class;
  if (name.empty()) return false;
  const auto firm = try_pod(cluster, pool, settings.site), lent = try_pod(cluster, pool, settings.site, name);
  const auto &usual = json_at(firm.body, {"spec", "priority"}), &low = json_at(lent.body, {"spec", "priority"});
  return !usual.is_number() || !low.is_number() || low.get<std::int64_t>() < usual.get<std::int64_t>();
}

std::vector<Reason> warnings_of_cluster(const BackendSettings& settings) {
  const auto cluster = reach_cluster(settings, PoolFinder::to_check);
  if (!cluster) return {};
  auto warnings = cluster->warnings;
  for (const auto& pool : cluster->pools) {
    const bool lends = settings.loan_in && settings.loan_in(pool.pool.name).exists();
    if (lends && !lends_at_lower_priority(*cluster, pool, settings))
      warnings.push_back({ReasonCode::pod_lent_without_class, {{"pool", pool.pool.name}}});
  }
  return warnings;
}

BackendTraits kubernetes_traits(const OwnSettings& settings) {
  BackendTraits traits{.sees_local_folders = false, .has_local_software = false, .pools_from = "Kubernetes"};
  if (settings.of<KubernetesSettings>().default_images.empty())
    traits.warnings.emplace_back("kubernetes.default_images is empty: jobs without an image are declined");
  constexpr std::uint64_t usual_copy_speed = 200u << 20;
  if (settings.of<KubernetesSettings>().volume_claim.empty()) traits.copy_bytes_per_second = usual_copy_speed;
  return traits;
}

std::vector<Reason> warnings_of_templates(const OwnSettings& settings, const std::vector<Pool>&) {
  return wishes_without_effect(settings.of<KubernetesSettings>());
}

}  // namespace

LoadReported::Offer offer_of(const Cluster& cluster, const BackendSettings& settings) {
  auto abilities = abilities_in(cluster, settings);
  return {std::move(abilities.pools), std::move(abilities.labels)};
}

}  // namespace hansa::kubernetes

namespace hansa {

BackendKind kubernetes_backend() {
  return {.name = "kubernetes",
          .summary = "pods in one namespace of a Kubernetes cluster; see [kubernetes]",
          .keys = kubernetes_keys(),
          .traits = kubernetes::kubernetes_traits,
          .machine_warnings = kubernetes::warnings_of_templates,
          .obstacles = kubernetes::obstacles_in_cluster,
          .batch_warnings = kubernetes::warnings_of_cluster,
          .prepare_image = kubernetes::prepare_image_for_pods,
          .make = kubernetes::make_kubernetes_backend};
}

}  // namespace hansa
