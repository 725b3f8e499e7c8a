#include "src/backends/slurm/slurm_access.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

// How long answers are kept, in multiples of slurm.poll_max_ms: by default a minute, five minutes and an hour.
constexpr int accounts_valid = 6, probe_valid = 30, person_kept = 360;
constexpr int ssh_failed = 255;

Instant access_clock() {
  return Instant{Duration(boottime_us())};
}

}  // namespace

// --- What is known --------------------------------------------------------------------------------------------------

// Over ssh or with a JWT, Slurm identifies the daemon by its login or token, and not by the local uid.
bool SlurmAccess::is_remote() const {
  return !settings_.ssh.empty() || std::getenv("SLURM_JWT") != nullptr;
}

// If Slurm runs on this machine and refuses one of its own users, root must not bypass that by submitting for them.
bool SlurmAccess::never_needs_root(const SlurmUser& user) const {
  return !user.account.switch_user || (user.is_person && user.reaches_runs && !is_remote());
}

void SlurmAccess::add(const SlurmUser& user) {
  if (!user.account.switch_user && (is_remote() || user.account.name.empty())) return;
  auto& known = users_[{user.key, user.is_person}];
  known.user = user;
  known.last_job = access_clock();
  if (!known.is_read) doubt();
}

const SlurmAccess::Known* SlurmAccess::find(const SlurmUser& user) const {
  const auto found = users_.find({user.key, user.is_person});
  return found != users_.end() && found->second.is_read ? &found->second : nullptr;
}

bool SlurmAccess::submits_itself(const SlurmUser& user, const SiteName& origin) const {
  constexpr uid_t slurms_nobody = 99;  // since version 23, Slurm takes this uid for a failed authentication
  if (never_needs_root(user)) return true;
  const auto* known = find(user);
  return known != nullptr && known->reaches_slurm && user.reaches_runs && rules_.knows(user.account.name) &&
         (user.account.uid != slurms_nobody || rules_.year < 23) &&
         !rules_.reserves_for_root(user.account.name, commands_.policy(origin));
}

Reason SlurmAccess::why_closed(const SlurmUser& user, const SiteName& origin, const std::string& partition) const {
  const auto* known = find(user);
  if (known == nullptr) return {};
  const auto rule = rules_.rule_against({.user = user.account.name,
                                         .groups = known->groups,
                                         .options = commands_.policy(origin),
                                         .submits_itself = submits_itself(user, origin),
                                         .chooses_account = user.is_person},
                                        partition);
  if (rule.empty()) return {};
  return {ReasonCode::partition_closed, {{"partition", partition}, {"user", user.account.name}, {"rule", rule}}};
}

PoolAccess SlurmAccess::of_pools(const SlurmPools& pools, const SiteName& site) const {
  std::vector<SiteName> origins{site, {PoolAccess::any_guest}};
  for (const auto& line : settings_.origin_arguments) origins.push_back({line.substr(0, line.find(' '))});
  PoolAccess access;
  for (const auto& [key, known] : users_) {
    for (const auto& origin : origins) {
      if (known.user.is_person && origin != site) continue;
      auto& closed = access.closed[{origin.value, known.user.key}];
      for (const auto& pool : pools.partitions) {
        if (auto why = why_closed(known.user, origin, pool.partition); !why.empty()) closed[pool.pool] = std::move(why);
      }
    }
  }
  const bool all_open = std::ranges::all_of(access.closed, [](const auto& each) { return each.second.empty(); });
  return all_open ? PoolAccess() : access;
}

// --- Asking Slurm, one command at a time ----------------------------------------------------------------------------

void SlurmAccess::refresh(CommandRunner::Done done) {
  waiting_.push_back(std::move(done));
  if (served_.empty()) begin();
}

void SlurmAccess::begin() {
  served_ = std::exchange(waiting_, {});
  if (users_.empty()) return finish({.code = 0});
  draft_ = rules_;
  steps_ = {[this] { plan_accounts(); }};
  ask(commands_.partitions(), &slurm::AccessRules::read_partitions);
}

// The daemon's own commands run before and after the probes, so that an outage of Slurm is not taken for a refusal.
void SlurmAccess::plan_accounts() {
  const auto now = access_clock();
  if (now < due_ && draft_.partitions == rules_.partitions) return next();
  due_ = now + accounts_valid * settings_.poll_max;
  std::erase_if(users_, [&](const auto& each) {
    const auto& user = each.second.user;
    return user.is_person && never_needs_root(user) && now > each.second.last_job + person_kept * settings_.poll_max;
  });
  for (auto& [key, known] : users_) {
    known.is_asked = true;
    if (draft_.restricts(&slurm::PartitionRules::groups)) known.groups = group_names_of(known.user.account.name);
    if (!never_needs_root(known.user) && now >= known.probe_due)
      steps_.emplace_back([this, each = &known] { probe(*each, false); });
  }
  steps_.emplace_back([this] { ask(commands_.configuration(), &slurm::AccessRules::read_configuration); });
  steps_.emplace_back([this] { ask(commands_.reservations(), &slurm::AccessRules::read_reservations, false); });
  steps_.emplace_back([this] { ask_associations(); });
  next();
}

// Tests whether the account can reach Slurm. A failure is retried once, after the daemon's own query. Otherwise one
// broken connection would make root submit the account's jobs until the next test, and such jobs can't start steps.
void SlurmAccess::probe(Known& known, bool is_second_try) {
  const auto& account = known.user.account;
  runner_.run(commands_.partitions(ExecUser{account.uid, account.gid, account.groups}),
              [this, &known, is_second_try](const CommandResult& result) {
                // An account that has reached Slurm before still submits its jobs while Slurm is slow or down.
                const bool is_away =
                    result.timed_out || result.code == ssh_failed || result.problem().contains("Unable to contact");
                if (!is_away) known.reaches_slurm = result.ok();
                known.probe_due = access_clock() + probe_valid * settings_.poll_max;
                if (known.reaches_slurm || is_second_try) return next();
                steps_.emplace_front([this, &known] { probe(known, true); });
                ask(commands_.partitions(), &slurm::AccessRules::read_partitions);
              });
}

void SlurmAccess::ask_associations() {
  const bool has_qos = draft_.restricts(&slurm::PartitionRules::qos);
  if (!draft_.needs_association && !has_qos && !draft_.restricts(&slurm::PartitionRules::accounts)) return next();
  std::string names;
  for (const auto& [key, known] : users_) names += (names.empty() ? "" : ",") + known.user.account.name;
  if (has_qos) {
    steps_.emplace_back([this, names] {
      ask(commands_.default_qos(draft_.cluster, names), &slurm::AccessRules::read_default_qos, false);
    });
  }
  ask(commands_.associations(names), &slurm::AccessRules::read_associations, draft_.needs_association);
}

void SlurmAccess::ask(Command command, void (slurm::AccessRules::*read)(std::string_view), bool is_needed) {
  runner_.run(std::move(command), [this, read, is_needed](const CommandResult& result) {
    if (!result.ok() && is_needed) return finish(result);
    if (result.ok()) (draft_.*read)(result.out);
    next();
  });
}

void SlurmAccess::next() {
  if (steps_.empty()) return finish({.code = 0});
  const auto step = std::move(steps_.front());
  steps_.pop_front();
  step();
}

void SlurmAccess::finish(const CommandResult& result) {
  if (result.ok()) rules_ = draft_;
  if (!result.ok()) doubt();
  for (auto& [key, known] : users_) {
    if (std::exchange(known.is_asked, false) && result.ok()) known.is_read = true;
    if (!result.ok()) known.probe_due = {};
  }
  for (const auto& done : served_) done(result);
  served_.clear();
  if (!waiting_.empty()) begin();
}

}  // namespace hansa
