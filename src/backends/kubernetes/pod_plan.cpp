#include "src/backends/kubernetes/pod_plan.hpp"

#include <cstring>
#include <numeric>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/pod_images.hpp"
#include "src/backends/kubernetes/checkpoint_shards.hpp"
#include "src/backends/kubernetes/image_registry.hpp"
#include "src/backends/kubernetes/link/channel.hpp"
#include "src/backends/kubernetes/link/pod_layout.hpp"
#include "src/backends/shared/environment/job_environment.hpp"
#include "src/backends/shared/environment/job_mounts.hpp"
#include "src/backends/shared/mount_settings.hpp"

namespace hansa::kubernetes {
namespace {

class PodPlanner {
 public:
  PodPlanner(StartRun command, const JobPayload& payload, const BackendSettings& settings, RunSpec& spec)
      : command_(std::move(command)), payload_(payload), settings_(settings), spec_(spec) {}

  Result<PodPlan> plan(const PodPool& pool) {
    plan_ = {.run = spec_.run,
             .job = command_.job_name,
             .image = pool.default_image,
             .per_node = command_.allocation.per_node,
             .pods = command_.allocation.nodes.size(),
             .checkpoint = plain_checkpoint_path(command_.request->checkpoint),
             .grace = settings_.grace};
    move_spec_into_pod();
    if (auto placed = place_folder(); !placed) return placed.error();
    for (auto& staged : command_.volumes) {
      if (auto added = add_volume(staged); !added) return added.error();
    }
    if (plan_.image.empty()) return refusal({ReasonCode::pool_needs_image, {{"pool", pool.pool.name}}});
    if (const auto most = settings_.disk.run_bytes_max; most > 0)
      plan_.disk_bytes_max = most + total_bytes(command_.request->volumes) + programs_bytes_max;
    spec_.mounts.image = plan_.image;
    spec_.start_folder = payload_.workdir.empty() ? folder_ : folder_ + "/" + payload_.workdir;
    set_environment(pool.pool);
    return plan_;
  }

 private:
  static constexpr std::uint64_t programs_bytes_max = 32u << 20;

  // The agent has the job's socket, and the daemon the secret of its calls.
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

  void bring(const PodMount& mount) {
    plan_.mounts.push_back(mount);
    const auto home = payload_.environment.contains("HOME") ? payload_.environment.at("HOME") : "";
    if (auto link = link_from_home(home, mount.path)) spec_.mounts.home_links.push_back(std::move(*link));
  }

  Status place_folder() {
    const auto& home = *command_.request->home;
    if (!home.folder_travels()) return success();
    const auto holds_folder = [&](const std::string& path) { return path_is_within(home.folder, path); };
    if (std::ranges::any_of(settings_.shared_paths, holds_folder)) return success();
    if (is_free(home.folder)) {
      folder_ = home.folder;
      bring({"work", folder_, false});
    } else if (std::ranges::count(command_.request->wishes.host_labels, mounts_folder_label) > 0) {
      return refusal({ReasonCode::mount_refused, {{"path", home.folder}}});
    }
    return success();
  }

  Status add_volume(StagedVolume& staged) {
    const auto& volume = staged.volume;
    if (staged.folder.empty()) return refusal({ReasonCode::own_files_not_opened, {{"error", std::strerror(ENOENT)}}});
    if (volume.kind == VolumeKind::image) return take_image(staged);
    const auto number = std::to_string(plan_.volumes.size());
    plan_.volumes.push_back(std::exchange(staged.folder, in_pod::datasets + ("/" + number)));
    if (volume.kind == VolumeKind::dataset) {
      plan_.mounts.push_back({"volumes/" + number, staged.folder});
      return success();
    }
    if (!is_free(volume.mount)) return refusal({ReasonCode::mount_refused, {{"path", volume.mount}}});
    bring({"volumes/" + number, volume.mount});
    return success();
  }

  Status take_image(const StagedVolume& staged) {
    plan_.image = pushed_name_of(staged);
    if (!plan_.image.empty()) return success();
    if (is_archive_image(staged.volume)) return refusal(ReasonCode::image_needs_registry);
    plan_.image = staged.volume.name;
    plan_.asks_registry = true;
    return success();
  }

  // A pod sees its own devices alone, counted from 0. Also at home it has none of its user's session.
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
                                      .account = {.user = "nobody", .shell = "/bin/sh"},
                                      .machine = host_list_of(1),
                                      .datasets = settings_.datasets,
                                      .socket = in_pod::api_socket,
                                      .commands_folder = in_pod::programs});
    variables["PWD"] = spec_.start_folder;
    if (plan_.pods > 1) add_peers(variables);
    spec_.environment.clear();
    for (const auto& [name, value] : variables) spec_.environment.push_back(name + "=" + value);
    spec_.inherited = named_variables(payload_.environment);
    spec_.search_paths = search_paths_in(payload_.environment);
  }

  void add_peers(EnvironmentMap& variables) const {
    variables["SLURM_JOB_NODELIST"] = variables["SLURM_NODELIST"] = host_list_of(plan_.pods);
    variables["MASTER_ADDR"] = host_list_of(1);
    variables.emplace("MASTER_PORT", "29500");
    variables["HANSA_POD_STEP_SECRET"] = step_secret_;
  }

  StartRun command_;
  const JobPayload& payload_;
  const BackendSettings& settings_;
  RunSpec& spec_;
  PodPlan plan_;
  std::string folder_ = in_pod::work;  // as the job sees it
  std::string step_secret_;
};

}  // namespace

Result<PodPlan> plan_pods(const StartRun& command, const JobPayload& payload, const PodPool& pool,
                          const BackendSettings& settings, RunSpec& spec) {
  return PodPlanner(command, payload, settings, spec).plan(pool);
}

StartRun without_mounts(StartRun command) {
  command.volumes.clear();
  command.account.clear();
  auto& home = command.request.edit().home.edit();
  home.folder.clear();
  home.in_place = home.runs_as_account = false;
  return command;
}

std::string host_list_of(std::size_t pods) {
  return in_pod::host_prefix + (pods == 1 ? "0" : "[0-" + std::to_string(pods - 1) + "]");
}

}  // namespace hansa::kubernetes
