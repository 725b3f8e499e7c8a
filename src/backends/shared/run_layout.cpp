#include "src/backends/shared/run_layout.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>

#include "hansa/types/passed_options.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/variants.hpp"
#include "protocol/wire/codec.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/backends/shared/environment/allocation_text.hpp"
#include "src/backends/shared/environment/job_environment.hpp"
#include "src/backends/shared/environment/job_mounts.hpp"
#include "src/backends/shared/environment/shown_names.hpp"
#include "src/backends/shared/environment/site_software.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/run_miss_list.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"
#include "src/files/stream_path.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

namespace {

bool stays_inside(const std::string& path) {
  const std::filesystem::path relative(path);
  return relative.is_relative() && std::find(relative.begin(), relative.end(), "..") == relative.end();
}

std::vector<std::string> as_strings(const std::map<std::string, std::string>& environment) {
  std::vector<std::string> strings;
  for (const auto& [name, value] : environment) strings.push_back(name + "=" + value);
  return strings;
}

// Whether one more node means more units. The cores of a job in parts are only shared out anew.
bool has_equal_shares(const StartRun& run) {
  const auto& request = run.request->resources;
  return request.spread.parts == 0 || request.exclusive || run.allocation.per_node.accelerators > 0;
}

std::int64_t limit_us(Duration limit) {
  return limit <= Duration(0) || limit >= forever ? 0 : limit.count();
}

void read_warning(const JobPayload& payload, RunSpec& spec) {
  const auto& warning = payload.passed_through.signal;
  if (!warning || warning->number < 1 || std::int64_t{warning->number} > SIGRTMAX) return;
  spec.warn_signal = static_cast<int>(warning->number);
  spec.warn_before_us = std::int64_t{warning->before_s} * 1'000'000;
  spec.warns_script = warning->to_script;
}

void run_in_place(const StartRun& command, const JobPayload& payload, RunSpec& spec) {
  const auto& request = *command.request;
  const auto& start = request.home->start_folder;
  const auto file = [&](const std::string& pattern) {
    const auto name =
        staging::expand_stream_path(pattern, {command.run.job, request.name, request.user, std::string(1, '\0')});
    return name.empty() || name.starts_with('/') ? name : start + "/" + name;
  };
  spec.submit_folder = request.home->folder;
  spec.submit_folder_id = request.home->folder_id;
  spec.users_folder = start;
  spec.stdout_file = file(payload.stdout_path);
  spec.stderr_file = file(payload.stderr_path);
  spec.appends = payload.passed_through.appends();
}

// Mounts need the run's folder by its path. A private view can cover a folder on the way that is `closed` to the job.
bool clear_the_way(const BackendSettings& settings, const StartRun& command, const std::string& closed, RunSpec& spec) {
  if (closed.empty()) return true;
  if (is_sandboxed(settings, command)) return spec.hidden.push_back(closed), true;
  const auto& home = *command.request->home;
  const bool has_copy = (home.sends_users_files() || command.request->hands_files_on()) &&
                        (command.origin != settings.site || !home.in_place);
  if (!settings.own.of<MountSettings>().has_private_view || (command.volumes.empty() && !has_copy)) return false;
  spec.hidden.push_back(closed);
  return true;
}

void run_as(const Account& account, const JobPayload& payload, RunSpec& spec) {
  spec.switch_user = account.switch_user;
  spec.uid = account.uid;
  spec.gid = account.gid;
  spec.groups = account.groups;
  spec.account_home = account.home;
  spec.launch = payload.passed_through;
  spec.launch.umask = spec.launch.umask.value_or(022) & 077;
  if (!spec.launch.limits) spec.launch.limits.emplace();
}

void set_environment(const StartRun& command, const JobPayload& payload, const JobPlace& place, RunSpec& spec) {
  spec.environment = as_strings(job_environment(command, payload, place));
  if (!spec.submit_folder.empty()) spec.set_variable("PWD", spec.users_folder);
  if (!spec.mounts.empty() && spec.users_folder.empty()) spec.set_variable("PWD", spec.mounts.start);
  if (const auto& folder = spec.launch.image_workdir; folder && !spec.mounts.image.empty())
    spec.set_variable("PWD", std::filesystem::path(spec.variable("PWD")) / *folder);
  if (command.is_foreign_at(place.site) || !place.of_image.empty())
    spec.search_paths = search_paths_in(payload.environment);
  std::erase_if(spec.search_paths, [&](const std::string& name) { return place.of_image.contains(name); });
}

Error cannot_write(std::string_view file) {
  const auto kind = errno == ENOSPC || errno == EDQUOT ? ErrorKind::overloaded : ErrorKind::internal;
  return make_error(kind, {ReasonCode::run_file_not_written, {{"file", file}, {"error", std::strerror(errno)}}});
}

// What is written while the run may have filled the disk. The status leaves most of its room to the run's log and the
// list of its results, which are collected next.
bool reserve(int control, const RunSpec& spec) {
  constexpr std::size_t small = 4096, status_and_log = 65'536;
  if (spec.under_lease && !reserve_file_at(control, "lease", small)) return false;
  if (spec.is_lent && !reserve_file_at(control, notice_file, small)) return false;
  if (spec.pulse_us > 0 && !reserve_file_at(control, "pulse", small)) return false;
  return reserve_file_at(control, "status", status_and_log);
}

}  // namespace

// A log may lie in the job's folder or in a writable mount. The work folder holds the copies of both.
void show_logs_in_copy(const StartRun& command, const JobPayload& payload, const SiteName& site, RunSpec& spec) {
  const auto& request = *command.request;
  const auto& home = *request.home;
  if (!home.folder_travels() || request.hands_files_on()) return;
  const auto roots = staging::roots_of(home);
  const auto start =
      std::filesystem::path(home.folder) / (home.start_folder.empty() ? payload.workdir : home.start_folder);
  const staging::StreamFacts facts{command.run.job, request.name, shown_user(command, payload),
                                   shown_host(command, site)};
  const auto place = [&](const std::string& pattern) {
    const auto name = staging::expand_stream_path(pattern, facts);
    const std::string file = (start / name).lexically_normal();
    const auto* root = name.empty() ? nullptr : staging::root_holding(roots, file);
    return root != nullptr && root->mount.writable ? staging::join_paths(root->place, root->relative(file)) : "";
  };
  spec.stdout_in_copy = place(payload.stdout_path);
  spec.stderr_in_copy = place(payload.stderr_path);
  spec.appends = payload.passed_through.appends();
}

Result<JobPayload> payload_of(const StartRun& command) {
  auto payload = decode<JobPayload>(*command.payload);
  if (!payload)
    return make_error(ErrorKind::corrupt, {ReasonCode::payload_unreadable, {{"error", payload.error().text}}});
  apply_variant(*command.request, *payload);
  return payload;
}

Result<std::string> find_shim(const std::string& configured) {
  const auto path = configured.empty() ? helper_path("hansa-shim") : configured;
  if (::access(path.c_str(), X_OK) == 0) return path;
  return not_found({ReasonCode::wrapper_missing, {{"path", path}}});
}

RunLayout::RunLayout(const BackendSettings& settings, Account account, RunFolders folders)
    : settings_(settings), account_(std::move(account)), folders_(std::move(folders)), boot_(read_boot_id()) {}

// Relative where the job's user can't enter a folder on the way.
std::string RunLayout::script_path(const StartRun& command, const RunSpec& spec, bool reachable) const {
  const std::filesystem::path control(folders_.control_of(command.run));
  return (reachable ? control : control.lexically_relative(spec.start_folder)) / "script";
}

bool RunLayout::is_personal(const StartRun& command) const {
  return command.origin == settings_.site && command.request->home->runs_as_account && settings_.run_as.empty();
}

bool RunLayout::takes_guest_id(const StartRun& command) const {
  return settings_.own.of<SandboxSettings>().has_ids && command.is_guest_at(settings_.site) && !is_personal(command) &&
         command.account.empty();
}

// Looking one up may ask a directory across the network, so that it is asked once a minute.
Result<Account> RunLayout::account_of(const StartRun& command) {
  const auto& name = is_personal(command) ? command.request->home->account : command.account;
  if (takes_guest_id(command)) return guest_ids_.account_for(command);
  if (name.empty() || name == account_.name) return account_;
  if (const auto now = boottime_us(); now - mapped_since_us_ > 60'000'000) {
    mapped_.clear();
    mapped_since_us_ = now;
  }
  if (const auto known = mapped_.find(name); known != mapped_.end()) return known->second;
  auto account = resolve_account(name, settings_.guest_user);
  if (!account && is_personal(command)) return account;
  if (!account) return refusal({ReasonCode::guest_not_mapped, {{"why", reason_of(account.error())}}});
  return mapped_[name] = std::move(*account);
}

Result<RunSpec> RunLayout::specify(const StartRun& command, const JobPayload& payload, bool accelerators) {
  if (payload.script.empty() && payload.arguments.empty()) return refusal(ReasonCode::nothing_to_start);
  if (!stays_inside(payload.workdir)) return refusal({ReasonCode::workdir_outside, {{"path", payload.workdir}}});
  if (!stays_inside(command.request->checkpoint))
    return refusal({ReasonCode::checkpoint_outside, {{"path", command.request->checkpoint}}});

  const auto* pool = pool_of(command.allocation, settings_.pools);
  const auto account = account_of(command);
  if (!account) return account.error();
  RunSpec spec;
  const bool reachable = clear_the_way(settings_, command, closed_folder_on_the_way(*account, folders_.root()), spec);
  spec.run = file_name(command.run);
  spec.boot = boot_;
  spec.work_folder = folders_.work_of(command.run);
  spec.start_folder = payload.workdir.empty() ? spec.work_folder : spec.work_folder + "/" + payload.workdir;
  const bool has_copy = !copied_workspace_in(command.request->volumes).empty();
  spec.users_folder = payload.passed_through.chdir.value_or(has_copy ? start_in_copy(payload.workdir) : "");
  const bool in_place = command.origin == settings_.site && command.request->home->in_place;
  if (in_place && !reachable)
    return refusal(quoting(ReasonCode::folder_not_entered, "error",
                           {ReasonCode::runs_unreachable, {{"user", account->name}, {"path", folders_.root()}}}));
  if (in_place) run_in_place(command, payload, spec);
  if (!in_place) show_logs_in_copy(command, payload, settings_.site, spec);
  run_as(is_personal(command) ? with_group(*account, command.request->home->group) : *account, payload, spec);
  auto preparation = read_preparation(settings_.environment_file);
  if (!preparation) return preparation.error();
  spec.preparation = preparation_with_modules(*preparation, settings_, command, payload.script);
  spec.tmp_folder = folders_.tmp_of(command.run);
  const auto home = reachable ? spec.tmp_folder + "/home" : spec.work_folder;
  const bool has_own_home = is_personal(command) && !account->home.empty() && account->name != account_.name;
  if (reachable) spec.socket = spec.tmp_folder + "/.socket";
  if (pool != nullptr && command.allocation.per_node.accelerators > 0) spec.cards = run_cards_in(*pool, settings_);
  spec.cards.user = account_holder(command.origin, command.request->user);
  spec.calls_folder = folders_.calls();
  spec.secret = random_name();
  if (!payload.script.empty()) spec.script = script_path(command, spec, reachable);
  spec.arguments = payload.arguments;
  JobPlace place{.site = settings_.site,
                 .run = spec.run,
                 .work_folder = spec.work_folder,
                 .tmp_folder = reachable ? spec.tmp_folder : "",
                 .home_folder = has_own_home ? account->home : home,
                 .model = pool != nullptr ? pool->model : "",
                 .chooses_accelerators = accelerators,
                 .account = {.user = account->name, .shell = account->shell},
                 .machine = machine_name(),
                 .datasets = settings_.datasets,
                 .submit_folder = spec.submit_folder,
                 .socket = spec.socket,
                 .commands_folder = reachable ? settings_.commands_folder : ""};
  if (auto chosen = choose_mounts(settings_, command, payload, spec, place); !chosen) return chosen.error();
  set_environment(command, payload, place, spec);
  if (spec.variable("HOME") == home) spec.home_folder = home;
  ask_for_miss_list(settings_, command, payload, spec);
  spec.join_stderr = payload.stderr_path.empty();
  spec.time_limit_us = limit_us(command.request->resources.time_limit);
  spec.grace_us = settings_.grace.count();
  read_warning(payload, spec);
  spec.notice_signal = spec.warn_signal > 0 ? spec.warn_signal : SIGTERM;
  spec.is_lent = command.loan.exists();
  spec.under_lease = command.under_lease;
  spec.units = static_cast<std::int64_t>(units_of(command.allocation, settings_.pools));
  if (command.may_grow && has_equal_shares(command))
    spec.units_per_node = spec.units / std::max<std::int64_t>(1, std::ssize(command.allocation.nodes));
  spec.where = format_where(command.allocation);
  spec.disk_bytes_max = static_cast<std::int64_t>(settings_.disk.run_bytes_max);
  spec.names_results = true;
  spec.results = payload.outputs;
  if (payload.passed_through.hands_on) spec.results.insert(spec.results.end(), {"*", ".*"});
  if (home_volume_in(command.request->volumes) != nullptr) spec.results.emplace_back(workspace_folder);
  if (!command.request->checkpoint.empty()) spec.results.push_back(command.request->checkpoint);
  return spec;
}

Status RunLayout::lay_out(const StartRun& command, const JobPayload& payload, RunSpec& spec) const {
  auto made = folders_.make(command.run);
  if (!made) return made;
  if (spec.start_folder != spec.work_folder) {
    std::error_code error;
    std::filesystem::create_directories(spec.start_folder, error);
    if (error) return refusal({ReasonCode::workdir_not_created, {{"error", error.message()}}});
  }
  if (const auto& checkpoint = command.request->checkpoint; !checkpoint.empty()) {
    std::error_code error;
    std::filesystem::create_directories(spec.work_folder + "/" + checkpoint, error);
    if (error) return refusal({ReasonCode::checkpoint_not_created, {{"error", error.message()}}});
  }
  const auto control = open_folder(folders_.control_of(command.run));
  const LeaseFile lease{.until_us = command.lease_until.time_since_epoch().count(),
                        .boot = boot_,
                        .skew_us = settings_.clock_skew.count()};
  if (spec.under_lease && !write_lease(control.get(), lease)) return cannot_write("lease");
  // A wrapper of an earlier daemon may be on its way: what it reads is not exchanged under its hands. After a restart
  // of the machine there is none, and the files may not have come to the disk whole.
  auto before = RunSpec::from_text(read_file_at(control.get(), "spec").value_or(""));
  if (before && before->boot == boot_) {
    spec = std::move(*before);
    return success();
  }
  if (!spec.script.empty() && !write_file_at(control.get(), "script", payload.script, 0500))
    return cannot_write("script");
  if (!reserve(control.get(), spec)) return cannot_write("status");
  if (!write_file_at(control.get(), "spec", spec.to_text(), 0600)) return cannot_write("spec");
  return success();
}

}  // namespace hansa
