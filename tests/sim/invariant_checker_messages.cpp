// InvariantChecker: what may be said when. A message leaves only when the record that it rests on is durable.
#include "src/simulator/engine/event_text.hpp"
#include "tests/sim/invariant_checker.hpp"

namespace hansa::sim {

void InvariantChecker::leaves(const SiteName& from, const Send& send) {
  std::visit([&](const auto& message) { check(from, send.to, message); }, send.message);
}

void InvariantChecker::check(const SiteName&, const SiteName& to, const Award& message) {
  for (const auto& task : message.tasks) {
    if (!awarded_.contains({task.run, to})) broken("Award " + brief(task.run) + " left before Awarding was durable");
  }
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Accepted& message) {
  // A run that was spared is on record only as started, also when a late Award asks for it.
  const bool is_accepted = message.spared_by.is_zero() && has(from, message.run, RunState::accepted);
  if (!is_accepted && !has(from, message.run, RunState::started)) {
    broken("Accepted " + brief(message.run) + " left " + from.value + " before its record was durable");
  }
}

void InvariantChecker::check(const SiteName&, const SiteName& to, const Confirm& message) {
  if (message.anew) confirmed_anew_.insert({to, message.run});
  if (delegated_way(message.run, to).empty()) {
    broken("Confirm " + brief(message.run) + " left before Delegated(" + to.value + ") was durable");
  }
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Progress& message) {
  if (!runs_.contains({from, message.run})) broken("Progress of " + brief(message.run) + ", which is not durable");
}

// From now on this epoch does not run there.
void InvariantChecker::over(const SiteName& at, const RunKey& run, const char* said) {
  const auto alive = alive_.find(run.job);
  if (alive != alive_.end() && alive->second.contains({way_from(at, run).back(), run})) {
    broken(std::string(said) + " " + brief(run) + " left " + at.value + " while the run was alive");
  }
  over_.insert({at, run});
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Finished& message) {
  if (!has(from, message.run, RunState::finished)) broken("Finished " + brief(message.run) + " before it was durable");
  over(from, message.run, "Finished");
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Return& message) {
  if (!has(from, message.run, RunState::returned)) broken("Return " + brief(message.run) + " before it was durable");
  over(from, message.run, "Return");
  saw("returns");
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Revoked& message) {
  const bool known = runs_.contains({from, message.run});
  if (known && !has(from, message.run, RunState::revoked)) {
    broken("Revoked " + brief(message.run) + " left " + from.value + " before it was durable");
  }
  over(from, message.run, "Revoked");
  saw("revocations");
}

void InvariantChecker::check(const SiteName& from, const SiteName&, const Refused& message) {
  over(from, message.run, "Refused");
  saw("refusals");
}

void InvariantChecker::check(const SiteName&, const SiteName& to, const Revoke& message) {
  const auto job = jobs_.find(message.run.job);
  if (job == jobs_.end() || !delegated_.contains({message.run, to})) return;
  if (is_current(message.run.job, message.run.epoch, to) && !wished_.contains(message.run)) {
    broken("Revoke " + brief(message.run) + " left before the wish was durable");
  }
}

bool InvariantChecker::is_current(const JobId& id, const Epoch& epoch, const SiteName& host) const {
  const auto job = jobs_.find(id);
  // An origin that lost its store knows nothing of its jobs, and says so in good faith.
  if (lost_stores_.contains(id.store)) return false;
  if (job == jobs_.end() || job->second.last.epoch != epoch) return false;
  const auto& state = job->second.last.state;
  if (const auto* awarding = std::get_if<Awarding>(&state)) return awarding->host == host;
  const auto* delegated = std::get_if<Delegated>(&state);
  return delegated && delegated->host == host;
}

void InvariantChecker::check(const SiteName&, const SiteName& to, const FinishedAck& message) {
  if (is_current(message.run.job, message.run.epoch, to)) {
    broken("FinishedAck " + brief(message.run) + " left before the end was durable");
  }
}

void InvariantChecker::check(const SiteName&, const SiteName& to, const ReturnAck& message) {
  if (is_current(message.run.job, message.run.epoch, to)) {
    broken("ReturnAck " + brief(message.run) + " left before the return was durable");
  }
}

}  // namespace hansa::sim
