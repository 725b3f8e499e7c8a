#include "src/backends/shared/guests/guest_trial.hpp"

#include <algorithm>
#include <sstream>

#include "hansa/types/site_abilities.hpp"
#include "messages/guests.hpp"
#include "protocol/wire/codec.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/run_miss_list.hpp"

namespace hansa {
namespace {

constexpr const char* look_around = R"sh(#!/bin/sh
PATH=$PATH:/usr/bin:/bin
stat -L -c '%n %d:%i' / /run /dev /dev/pts /proc/self/ns/pid /proc/self/ns/ipc /proc/self/ns/net 2>/dev/null
stat -c 'disk %d' .
while read -r name value rest; do echo "$name $value"; done </proc/self/status
while read -r a b c d path options rest; do [ "$path" != /usr ] || echo "/usr ${options%%,*}"; done </proc/self/mountinfo
while IFS=: read -r number kind path; do echo "cgroup:$kind $path"; done </proc/self/cgroup
while read -r device to rest; do echo "route:$to $device"; done </proc/net/route
echo "looked yes"
)sh";

// Also lists the system's other folders of programs, because a job brings its own PATH, which may name any of them.
constexpr const char* list_programs = R"sh(IFS=: folders=$PATH:/usr/local/bin:/usr/sbin:/sbin:/usr/games
for folder in $folders; do (cd "$folder" && pwd -P); done 2>/dev/null | sort -u | while read -r folder; do
  find -L "$folder" -maxdepth 1 -type f -executable -printf 'program %f\n' 2>/dev/null
done
exit 0
)sh";

std::vector<std::string> programs_in(const std::string& printed) {
  constexpr std::string_view mark = "program ";
  std::vector<std::string> names;
  std::istringstream lines(printed);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(mark)) names.push_back(line.substr(mark.size()));
  }
  return names;
}

class TrialSights {
 public:
  explicit TrialSights(const GuestTrial& trial) : trial_(trial) {}

  std::string inside(const std::string& name) const { return value_in(trial_.inside, name); }
  bool differs(const std::string& name) const { return inside(name) != value_in(trial_.outside, name); }
  bool has_own(const std::string& name) const { return !inside(name).empty() && differs(name); }
  bool are_whole() const { return inside("looked") == "yes" && !differs("looked"); }

  bool has_cgroup(const std::string& controller) const {
    for (const auto& plan : trial_.spec.cgroups) {
      for (const auto& [file, value] : plan.settings)
        if (file.starts_with(controller)) return has_own("cgroup:" + controller) || has_own("cgroup:");
    }
    return false;
  }

  // The daemon may have a seccomp filter too, so the counts must differ. Linux before 5.9 does not show the count.
  bool has_filter() const {
    return trial_.spec.isolation.call_filter == CallFilter::usual && inside("Seccomp:") == "2" &&
           (inside("Seccomp_filters:").empty() || differs("Seccomp_filters:"));
  }

  // True if the guest has no default route, or has routes that refuse 10/8, 172.16/12, 192.168/16 and 169.254/16.
  bool has_closed_network() const {
    const auto refuses = [&](const std::string& range) { return inside("route:" + range) == "*"; };
    return has_own("/proc/self/ns/net") && inside("CapEff:") == "0000000000000000" &&
           (inside("route:00000000").empty() ||
            (refuses("0000000A") && refuses("000010AC") && refuses("0000A8C0") && refuses("0000FEA9")));
  }

 private:
  static std::string value_in(const std::string& printed, const std::string& name) {
    const auto at = std::string("\n").append(printed).rfind(std::string("\n").append(name).append(" "));
    if (at == std::string::npos) return {};
    const auto begin = at + name.size() + 1;
    return printed.substr(begin, printed.find('\n', begin) - begin);
  }

  const GuestTrial& trial_;
};

struct DenialCheck {
  GuestDenial denial;
  bool holds = false;
  bool makes_sandbox = false;
};

std::vector<DenialCheck> denial_checks(const GuestTrial& trial) {
  const TrialSights seen(trial);
  const Reason namespaces = ReasonCode::remedy_namespaces;
  const bool has_root = seen.has_own("/") && seen.differs("/run") && seen.inside("/usr") == "ro";
  const bool has_processes = seen.has_own("/proc/self/ns/pid") && seen.has_own("/proc/self/ns/ipc");
  const bool has_uid = seen.has_own("Uid:") && seen.inside("Uid:") != std::to_string(trial.shared_uid);
  const bool counts_processes = seen.has_cgroup("pids") || (trial.spec.limits.processes_max > 0 && has_processes);
  return {{{"files", ReasonCode::denies_files, namespaces}, has_root, true},
          {{"devices", ReasonCode::denies_devices, namespaces}, seen.has_own("/dev") && seen.has_own("/dev/pts"), true},
          {{"processes", ReasonCode::denies_processes, namespaces}, has_processes, true},
          {{"network", ReasonCode::denies_network, namespaces}, seen.has_closed_network(), true},
          {{"calls", ReasonCode::denies_calls, ReasonCode::remedy_seccomp}, seen.has_filter(), true},
          {{"uid", ReasonCode::denies_uid, ReasonCode::remedy_uid}, has_uid},
          {{"memory", ReasonCode::denies_memory, trial.no_memory_limit},
           seen.has_cgroup("memory") || trial.no_memory_limit.empty()},
          {{"forks", ReasonCode::denies_forks, ReasonCode::remedy_cgroups}, counts_processes},
          {{"disk", ReasonCode::denies_disk, trial.no_disk},
           !trial.spec.limits.disk_formatter.empty() && seen.has_own("disk")}};
}

}  // namespace

// A minute and 1 GiB are more than the script needs, so that backend.environment can run too.
StartRun trial_command(const BackendSettings& settings, const std::string& script, GuestNetwork network) {
  JobRequest request;
  request.name = request.user = "hansa-trial";
  request.resources.time_limit = std::chrono::minutes(1);
  JobPayload payload;
  payload.script = script;
  return {.run = next_trial_run(),
          .job_name = "hansa-trial",
          .origin = SiteName{settings.site.value + "-trial"},
          .request = Shared<JobRequest>(std::move(request)),
          .payload = EncodedPayload(encode(payload)),
          .allocation = {.pool = settings.pools.empty() ? "" : settings.pools.front().name,
                         .per_node = {.cores = 1, .memory_mib = 1024},
                         .nodes = {NodeShare{}}},
          .network = network};
}

StartRun look_around_command(const BackendSettings& settings, GuestNetwork network) {
  auto command = trial_command(settings, std::string(look_around).append(lines_that_miss) + list_programs, network);
  auto& home = command.request.edit().home.edit();
  home.users_home = "/hansa-trial";
  home.misses = MissRules{.are_checked = true, .shown_folders = {folder_shown_to_trial}};
  return command;
}

GuestTrial try_with_miss_layers(BackendSettings& settings, const std::function<GuestTrial()>& look) {
  auto& lists_misses = settings.own.of<MountSettings>().lists_misses;
  lists_misses = true;
  auto trial = look();
  lists_misses = trial.has_misses = trial.has_misses && trial.failure.empty();
  return lists_misses || !trial.spec.misses.are_listed ? trial : look();
}

std::vector<std::string> look_around_words(const std::string& folder) {
  return {"/bin/sh", "-c", std::string("cd \"$0\" || exit\n") + look_around, folder};
}

void announce_denials(const GuestTrial& trial, BackendAbilities& abilities) {
  const bool has_looked = TrialSights(trial).are_whole();
  bool is_sandbox = has_looked;
  for (auto& [denial, holds, makes_sandbox] : denial_checks(trial)) {
    is_sandbox = is_sandbox && (holds || !makes_sandbox);
    if (!has_looked) {
      denial.remedy = quoting(ReasonCode::remedy_trial, "why", trial.failure);
    } else if (holds) {
      denial.remedy = {};
      abilities.labels.push_back(std::string(denial_prefix) + denial.name);
      if (denial.name == "network") abilities.labels.emplace_back(separate_network_label);
    }
    abilities.denials.push_back(std::move(denial));
  }
  abilities.programs = programs_in(trial.inside);
  if (trial.has_misses) abilities.labels.emplace_back(misses_label);
  if (is_sandbox) abilities.labels.emplace_back(sandbox_label);
}

void announce_no_sandbox(BackendAbilities& abilities) {
  for (auto& check : denial_checks({})) {
    const bool holds = check.denial.name == "processes" && abilities.isolates_guests;
    check.denial.remedy = holds ? Reason() : Reason(ReasonCode::remedy_setting);
    abilities.denials.push_back(std::move(check.denial));
  }
}

}  // namespace hansa
