// Who submits a run to Slurm: its account, or root where the partition is open to that account (slurm_access.hpp).
#include <unistd.h>

#include <cstring>
#include <iterator>
#include <sstream>
#include <utility>

#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/node/shim/job_launch.hpp"
#include "src/node/shim/user_wrapper.hpp"

namespace hansa {

// The options for a second try after sbatch has refused. Without select/cons_tres, Slurm takes no GPU option except
// --gres. And a layout that was meant for another cluster's sockets may not fit these nodes.
static PassedOptions plainer(PassedOptions options) {
  std::erase_if(options.words, [](const auto& option) {
    const auto& name = option.first;
    return name.starts_with("gpus") || name.ends_with("-per-gpu") || name == "ntasks-per-core" ||
           name == "ntasks-per-socket";
  });
  return options;
}

SlurmUser SlurmSupervisor::user_of(const std::string& key, const Account& account, bool is_personal) const {
  return {key, account, is_personal && account.switch_user, closed_folder_on_the_way(account, folders_.root()).empty()};
}

OrganisationAccounts::Site SlurmSupervisor::site_of_accounts() {
  const auto need = [this](const RunKey& run) {
    return runs_.contains(run) || !settings_.disk.need ? FilesNeed::run : settings_.disk.need(run);
  };
  return {folders_, need};
}

void SlurmSupervisor::ask_about_idle_accounts() {
  const auto names = accounts_.accounts_in_doubt();
  if (names.empty()) return;
  std::string users;
  for (const auto& name : names) users += (users.empty() ? "--user=" : ",") + name;
  ask_in_round("squeue", commands_.command({"squeue", "--all", "--local", "--noheader", users, "-o", "%u"}),
               [this, names](const std::string& text) {
                 std::istringstream lines(text);
                 accounts_.hear_of_batch_jobs(names, std::set(std::istream_iterator<std::string>(lines), {}));
               });
}

void SlurmSupervisor::word_submission(SlurmRun& run, const SlurmStart& start,
                                      const std::optional<Submitter>& by) const {
  const auto with = [&](const PassedOptions& options) {
    return commands_.submit(start.command, *pools_.find(start.command.allocation.pool),
                            avoiding_faulty_nodes(options, start.command.allocation), settings_.shim_path,
                            folders_.control_of(start.command.run), by);
  };
  run.submission = with(start.options);
  if (const auto fewer = plainer(start.options); fewer != start.options) run.plainer_submission = with(fewer);
}

// Before root submits a job, or the job is refused, the access rules are read again, so that stale ones never decide.
void SlurmSupervisor::choose_submitter(const RunKey& key, const SlurmStart& start) {
  access_.add(start.user);
  const bool is_open = access_.why_closed(start.user, start.command.origin, start.partition).empty();
  if (is_open && access_.submits_itself(start.user, start.command.origin)) return submit_if_admitted(key);
  if (!is_open) access_.doubt();
  access_.refresh([this, key](const CommandResult& result) {
    if (!runs_.contains(key) || see(key).standing != SlurmStanding::untouched) return;
    result.ok() ? submit_if_admitted(key) : submitted(key, result);
  });
}

void SlurmSupervisor::submit_if_admitted(const RunKey& key) {
  auto& run = runs_.at(key);
  const auto& start = *run.unjudged;
  run.submitting = false;
  if (const auto why = access_.why_closed(start.user, start.command.origin, start.partition); !why.empty())
    return fail_start(key, why);
  if (const auto& pool = start.command.allocation.pool; pools_.find(pool) == nullptr)
    return fail_start(key, {ReasonCode::no_partition, {{"pool", pool}}});
  // Once the run's folders are handed to the user, the user can change them, and root must not prepare them again.
  const bool is_handed = ::faccessat(control_of(key).get(), user_spec_file, F_OK, 0) == 0;
  if (start.spec.switch_user && (is_handed || access_.submits_itself(start.user, start.command.origin))) {
    if (const auto why = is_handed ? Reason() : hand_to_user(start); !why.empty()) return fail_start(key, why);
    word_submission(run, start, Submitter{{start.spec.uid, start.spec.gid, start.spec.groups}, start.user.is_person});
  }
  run.unjudged.reset();
  submit(key);
}

Reason SlurmSupervisor::hand_to_user(const SlurmStart& start) const {
  const auto control = control_of(start.command.run);
  JobFiles files;
  if (auto problem = prepare_folder(control.get(), start.spec, files); !problem.empty()) return problem;
  auto spec = start.spec;
  // A wrapper that root submits chowns the tmp folder itself. This wrapper will run as the user, so do it here.
  if (::lchown(spec.tmp_folder.c_str(), spec.uid, spec.gid) != 0)
    return {ReasonCode::folder_not_given, {{"error", std::strerror(errno)}}};
  spec.isolation.gains_no_rights = !start.user.is_person || spec.isolation.own_root;
  if (share_control_folder(control.get(), std::move(spec))) return {};
  return {ReasonCode::files_not_given, {{"error", std::strerror(errno)}}};
}

}  // namespace hansa
