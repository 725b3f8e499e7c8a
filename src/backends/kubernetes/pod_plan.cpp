#include "src/backends/kubernetes/pod_plan.hpp"

#include <cstring>
#include <filesystem>
#include <numeric>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/pod_images.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/backends/kubernetes/checkpoint_shards.hpp"
#include "src/backends/kubernetes/image_registry.hpp"
#include "src/backends/kubernetes/pod_tenancy.hpp"
#include "src/backends/kubernetes/pod_volumes.hpp"
#include "src/backends/kubernetes/template_wishes.hpp"
#include "src/backends/shared/environment/dataset_path.hpp"
#include "src/backends/shared/environment/image_entrypoint.hpp"
#include "src/backends/shared/environment/job_environment.hpp"
#include "src/backends/shared/environment/job_mounts.hpp"
#include "src/backends/shared/environment/user_mounts.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

class PodPlanner {
 public:
  PodPlanner(StartRun command, const JobPayload& payload, const BackendSettings& settings, RunSpec& spec)
      : command_(std::move(command)), payload_(payload), settings_(settings), spec_(spec) {}

  Result<PodPlan> plan(const PodPool& pool, const PodMeans& means) {
    plan_ = {.run = spec_.run,
             .job = command_.job_name,
             .payer = payer_of_run(command_),
             .image = pool.default_image,
             .per_node = command_.allocation.per_node,
             .pods = command_.allocation.nodes.size(),
             .checkpoint = plain_checkpoint_path(command_.request->checkpoint),
             .grace = settings_.grace};
    plan_.copied_bytes = programs_bytes_max + command_.request->bundle_bytes;
    if (const auto* workspace = home_volume_in(command_.request->volumes)) plan_.copied_bytes += workspace->bytes;
    plan_.claim = means.claim;
    plan_.first_port = uses_host_network(pool.pod_template) ? means.free_port : 0;
    if (command_.loan.exists()) lend();
    move_spec_into_pod();
    choose_account(pool);
    if (spec_.launch.keeps_image) keep_image();
    if (auto placed = place_folder(); !placed) return placed.error();
    if (auto added = add_users_mounts(); !added) return added.error();
    for (auto& staged : command_.volumes) {
      if (auto added = add_volume(staged); !added) return added.error();
    }
    if (plan_.image.empty()) return refusal({ReasonCode::pool_needs_image, {{"pool", pool.pool.name}}});
    if (const auto most = settings_.disk.run_bytes_max; most > 0)
      plan_.disk_bytes_max = most + total_bytes(command_.request->volumes) + programs_bytes_max;
    spec_.mounts.image = plan_.image;
    spec_.start_folder = payload_.workdir.empty() ? folder_ : folder_ + "/" + payload_.workdir;
    if (const auto& workdir = spec_.launch.image_workdir)
      spec_.start_folder = std::filesystem::path(spec_.start_folder) / *workdir;
    for (const auto& output : command_.request->datasets->outputs) spec_.results.push_back(output.folder);
    if (home_volume_in(command_.request->volumes) != nullptr) spec_.results.emplace_back(workspace_folder);
    if (plan_.pods > 1) spec_.mounts.of_host.push_back({Bind::read_only, in_pod::hosts, "/etc/hosts"});
    std::ranges::sort(spec_.mounts.brought, {}, &Bind::path);
    copy_volumes_without_mount_points(spec_.mounts.brought, plan_);
    set_environment(pool.pool);
    plan_.view = spec_;
    return plan_;
  }

 private:
  static constexpr std::uint64_t programs_bytes_max = 32u << 20;

  // For a lent run, the TERM that the pod gets when it is preempted serves as the notice.
  void lend() {
    const auto& own = settings_.own.of<KubernetesSettings>();
    spec_.term_notice_us = command_.loan.notice.count();
    plan_.grace = std::max(plan_.grace, command_.loan.notice);
    plan_.copy_time = own.lend_copy;
    if (command_.request->wishes.rental.empty()) plan_.priority_class = own.lend_priority_class;
  }

  // Rewrites the spec's paths for the pod. It drops the socket, which the agent serves, and the daemon's run secret.
  void move_spec_into_pod() {
    spec_.work_folder = in_pod::work;
    spec_.tmp_folder = in_pod::tmp;
    spec_.home_folder = in_pod::home;
    if (!spec_.script.empty()) spec_.script = std::string(in_pod::control) + "/script";
    step_secret_ = derive_secret(spec_.secret, "steps");
    spec_.socket = spec_.calls_folder = spec_.secret = "";
    spec_.mounts = {};
  }

  bool is_free(const std::string& path) const {
    const auto& own = settings_.own.of<MountSettings>();
    return may_mount_at(path, own.site_folders, own.shared_folders);
  }

  void bring(const Bind& mount) {
    std::erase_if(spec_.mounts.brought, [&](const Bind& covered) { return covered.path == mount.path; });
    spec_.mounts.brought.push_back(mount);
    const auto home = users_home_of(command_, payload_);
    if (auto link = link_from_home(home, mount.path)) spec_.mounts.home_links.push_back(std::move(*link));
  }

  Status place_folder() {
    const auto& home = *command_.request->home;
    if (payload_.passed_through.hands_on && is_free(handed_on_folder)) {
      folder_ = handed_on_folder;
      bring({Bind::writable, in_pod::work, folder_});
    }
    if (!home.folder_travels()) return success();
    const auto holds_folder = [&](const std::string& path) { return path_is_within(home.folder, path); };
    if (home.mounts.empty() && std::ranges::any_of(settings_.shared_paths, holds_folder)) return success();
    if (is_free(home.folder)) {
      folder_ = home.folder;
      bring({Bind::writable, in_pod::work, folder_});
    } else if (std::ranges::count(command_.request->wishes.host_labels, mounts_folder_label) > 0) {
      return refusal({ReasonCode::mount_refused, {{"path", home.folder}}});
    }
    return success();
  }

  // An operator's data set is taken from the path at which the pod template mounts it.
  Status add_users_mounts() {
    const auto& own = settings_.own.of<MountSettings>();
    for (const auto& mount : command_.request->home->mounts) {
      if (!may_show_mount_at(mount.path, /*in_image=*/true, own.site_folders))
        return refusal({ReasonCode::mount_refused, {{"path", mount.path}}});
    }
    auto placed = place_mounts(command_, settings_.datasets, folder_);
    if (!placed) return placed.error();
    std::ranges::move(place_workspace(command_, folder_), std::back_inserter(*placed));
    for (const auto& each : *placed) {
      const auto source = source_in_pod(each);
      if (!source) return source.error();
      bring({each.writable ? Bind::writable : Bind::read_only, *source, each.path});
    }
    return success();
  }

  Result<std::string> source_in_pod(const PlacedMount& mount) {
    if (mount.volume == PlacedMount::of_host) return mount.source;
    if (mount.volume == PlacedMount::in_work) return in_pod::work + (mount.source.empty() ? "" : "/" + mount.source);
    return place_volume(command_.volumes[static_cast<std::size_t>(mount.volume)], mount.source, settings_.site, plan_);
  }

  Status add_volume(StagedVolume& staged) {
    const auto& volume = staged.volume;
    if (staged.folder.empty()) return refusal({ReasonCode::own_files_not_opened, {{"error", std::strerror(ENOENT)}}});
    if (volume.kind == VolumeKind::image) return take_image(staged);
    if (is_mount_volume(volume) || is_home_volume(volume)) return success();
    const bool is_dataset = volume.kind == VolumeKind::dataset;
    const bool is_file = !is_dataset && ::access((staged.folder + "/" + single_file_name).c_str(), F_OK) == 0;
    const auto source = place_volume(staged, is_file ? single_file_name : "", settings_.site, plan_);
    if (!source) return source.error();
    if (!is_dataset && !is_free(volume.mount)) return refusal({ReasonCode::mount_refused, {{"path", volume.mount}}});
    staged.folder = is_dataset ? path_for_dataset(volume.name) : volume.mount;
    bring({Bind::read_only, *source, staged.folder});
    return success();
  }

  std::string path_for_dataset(const std::string& name) {
    const auto fixed = path_of_dataset(name);
    return fixed && is_free(*fixed) ? *fixed : in_pod::datasets + ("/" + std::to_string(datasets_++));
  }

  // A user other than root gets Hansa's /etc/passwd and /etc/group. Root keeps the image's, and may add to them.
  void choose_account(const PodPool& pool) {
    spec_.uid = user_of_pods(pool.pod_template);
    spec_.stays_root = spec_.uid == 0;
    spec_.mounts.user = spec_.stays_root ? "root" : "nobody";
    if (spec_.stays_root) return;
    spec_.mounts.of_host = {{Bind::read_only, in_pod::passwd, "/etc/passwd"},
                            {Bind::read_only, in_pod::group, "/etc/group"}};
  }

  void keep_image() {
    plan_.keeps_image = true;
    for (const std::string path : {"/tmp", "/var/tmp"})
      spec_.mounts.of_host.push_back({Bind::writable, in_pod::root + ("/scratch" + path), path});
  }

  Status take_image(const StagedVolume& staged) {
    if (auto open = check_image_for_user(staged, spec_.uid); !open) return open;
    if (spec_.launch.runs_entrypoint) {
      const auto config = read_file_at(open_folder(staged.folder).get(), "config.json");
      if (!config) return refusal({ReasonCode::own_files_not_opened, {{"error", std::strerror(ENOENT)}}});
      spec_.mounts.entrypoint = entrypoint_in(*config);
    }
    plan_.image = pushed_name_of(staged);
    if (!plan_.image.empty()) return success();
    if (is_archive_image(staged.volume)) return refusal(ReasonCode::image_needs_registry);
    plan_.image = staged.volume.name;
    plan_.asks_registry = true;
    return success();
  }

  // A pod sees only its own devices, numbered from 0. The submitter's session variables are dropped, even at home.
  void set_environment(const Pool& pool) {
    auto& devices = command_.allocation.nodes.front().accelerators;
    devices.resize(plan_.per_node.accelerators);
    std::iota(devices.begin(), devices.end(), 0);
    command_.request.edit().home.edit().confined = true;
    auto variables = job_environment(command_, payload_,
                                     {.site = settings_.site,
                                      .run = spec_.run,
                                      .work_folder = folder_,
                                      .tmp_folder = in_pod::tmp,
                                      .home_folder = in_pod::home,
                                      .model = pool.model,
                                      .account = {.user = spec_.mounts.user, .shell = "/bin/sh"},
                                      .machine = host_list_of(1),
                                      .datasets = settings_.datasets,
                                      .socket = in_pod::api_socket,
                                      .commands_folder = in_pod::programs});
    variables["PWD"] = spec_.start_folder;
    if (plan_.first_port > 0) add_ports(variables);
    if (plan_.pods > 1) add_peers(variables);
    spec_.environment.clear();
    for (const auto& [name, value] : variables) spec_.environment.push_back(name + "=" + value);
    spec_.inherited = named_variables(payload_.environment);
    spec_.search_paths = search_paths_in(payload_.environment);
  }

  // torchrun takes its options from variables that begin with PET_.
  void add_ports(EnvironmentMap& variables) const {
    variables["HANSA_POD_STEP_PORT"] = std::to_string(plan_.first_port);
    for (const char* name : {"MASTER_PORT", "PET_MASTER_PORT"})
      variables.emplace(name, std::to_string(plan_.first_port + 1));
  }

  void add_peers(EnvironmentMap& variables) const {
    variables["SLURM_JOB_NODELIST"] = variables["SLURM_NODELIST"] = host_list_of(plan_.pods);
    variables["MASTER_ADDR"] = host_list_of(1);
    variables.emplace("MASTER_PORT", "29500");
    variables["HANSA_POD_STEP_SECRET"] = step_secret_;
    if (spec_.launch.setup) variables["HANSA_POD_SETUP"] = "1";
  }

  StartRun command_;
  const JobPayload& payload_;
  const BackendSettings& settings_;
  RunSpec& spec_;
  PodPlan plan_;
  std::string folder_ = in_pod::work;  // the work folder as the job sees it
  std::string step_secret_;
  int datasets_ = 0;
};

}  // namespace

Result<PodPlan> plan_pods(const StartRun& command, const JobPayload& payload, const PodPool& pool,
                          const BackendSettings& settings, const PodMeans& means, RunSpec& spec) {
  return PodPlanner(command, payload, settings, spec).plan(pool, means);
}

StartRun without_mounts(StartRun command) {
  command.volumes.clear();
  command.account.clear();
  std::erase_if(command.request.edit().volumes, is_home_volume);
  auto& home = command.request.edit().home.edit();
  home.folder.clear();
  home.mounts.clear();
  home.in_place = home.runs_as_account = false;
  return command;
}

std::string host_list_of(std::size_t pods) {
  return in_pod::host_prefix + (pods == 1 ? "0" : "[0-" + std::to_string(pods - 1) + "]");
}

}  // namespace hansa::kubernetes
