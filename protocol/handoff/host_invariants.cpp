// Host: what must hold of a run's record before it is persisted. The numbers are those of host.hpp.
#include "hansa/invariant.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {
namespace {

// Spared runs do not count: a restored host may find several epochs of one job, of which all but one have ended.
bool is_alive(const RunRecord& record) {
  if (record.spared) return false;
  return record.state == RunState::accepted || record.state == RunState::confirmed ||
         record.state == RunState::started || record.stopping;
}

}  // namespace

void Host::check(const Run& run) const {
  const auto& key = run.record.key;
  const bool needs_grant = run.record.state == RunState::confirmed && leased(run) && run.record.origin != self_;
  invariant(!needs_grant || run.record.lease_until != end_of_time,
            "a run under a lease is confirmed only by an answer that grants it (5)", key.job);
  if (!is_alive(run.record)) return;
  for (auto other = runs_.lower_bound({.job = key.job}); other != runs_.end() && other->first.job == key.job; ++other) {
    invariant(other->first == key || !is_alive(other->second.record), "at most one epoch of a job is alive here (4)",
              key.job);
  }
}

void Host::check_all() const {
  for (const auto& [key, run] : runs_) check(run);
}

}  // namespace hansa
