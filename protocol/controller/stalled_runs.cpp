#include "protocol/controller/stalled_runs.hpp"

#include <utility>
#include <vector>

#include "messages/stalls.hpp"

namespace hansa {

std::optional<Instant> StalledRuns::deadline() const {
  if (links_.in_doubt().empty() && marks_.empty()) return std::nullopt;
  return next_look_;
}

void StalledRuns::tick(Now now, Effects& out) {
  constexpr auto check_every = std::chrono::seconds(5);
  if (now.instant < deadline().value_or(end_of_time)) return;
  next_look_ = now.instant + check_every;
  const auto before = std::exchange(marks_, {});
  give_guests_back(now, before, out);
  for (const auto& host : links_.in_doubt()) take_jobs_back(now, host, before, out);
}

void StalledRuns::give_guests_back(Now now, const Marks& before, Effects& out) {
  std::vector<std::pair<RunKey, SiteName>> stalled;
  for (const auto& [key, run] : host_.runs()) {
    const auto& origin = run.record.origin;
    if (!Host::waits(run) || phase_of(run) != RunPhase::staging || !links_.in_doubt().contains(origin)) continue;
    if (note(now.instant, key, run.staged_bytes, before) >= given_back_after && closed_.contains(origin))
      stalled.emplace_back(key, origin);
  }
  for (const auto& [key, origin] : stalled) {
    const Reason why(
        ReasonCode::no_files_came,
        {{"origin", origin.value}, {"host", self_.value}, {"seconds", given_back_after / std::chrono::seconds(1)}});
    host_.give_back(now, key, ReturnReason::staging_failed, why, out);
  }
}

void StalledRuns::take_jobs_back(Now now, const SiteName& host, const Marks& before, Effects& out) {
  for (const auto& id : origin_.jobs_known_at(host)) {
    const auto& job = *origin_.find(id);
    const auto* delegated = std::get_if<Delegated>(&job.record.state);
    const auto& told = job.dealings->progress;
    if (delegated == nullptr || delegated->host != host || delegated->wish != Wish::none) continue;
    if (!told || (*told)->phase != RunPhase::staging) continue;
    if (note(now.instant, (*told)->run, (*told)->staged_bytes, before) >= taken_back_after && closed_.contains(host))
      placer_.withdraw(now, id, out);
  }
}

// Notes the bytes that the run has got, and returns for how long they have been the same.
Duration StalledRuns::note(Instant now, const RunKey& run, std::uint64_t bytes, const Marks& before) {
  const auto last = before.find(run);
  const auto since = last != before.end() && last->second.bytes == bytes ? last->second.since : now;
  marks_[run] = {.bytes = bytes, .since = since};
  return now - since;
}

}  // namespace hansa
