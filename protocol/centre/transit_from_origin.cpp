// Transit: passes on what a run's origin says.
#include "protocol/centre/transit.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

void Transit::award(const Passage& passage, AwardTask task, Effects& out) const {
  if (passage.is_over()) return say_end(passage, out);
  task.bid = passage.bid;
  task.run = passage.run_at_host();
  task.agreement = passage.bought;
  after_disk(Rule::passage_waits_for_disk, out).push_back({passage.host, Award{.tasks = {std::move(task)}}});
}

void Transit::step(Now, const SiteName& from, const Confirm& message, Effects& out) const {
  const auto* passage = find_from(from, message.run);
  if (passage != nullptr && passage->state != PassageState::awarded && !passage->is_given_up)
    to_host(*passage, message, out);
}

bool Transit::step(Now now, const SiteName& from, const Revoke& message, Effects& out) {
  auto* passage = of_origin(from, message.run);
  if (passage == nullptr) return false;
  // The stored end answers also for a host that is gone. But outputs that the origin has lost must be collected first.
  if (passage->is_given_up || (passage->is_over() && !message.wants_outputs)) say_end(*passage, out);
  if (passage->is_given_up) return true;
  // An origin that does not know the run asks only once, and the host does not repeat Revoked.
  if (passage->state <= PassageState::accepted) ask(now, *passage, PassageQuestion::take_back, out);
  auto passed = message;
  if (!passed.bid.is_zero()) passed.bid = passage->bid;
  to_host(*passage, passed, out);
  return true;
}

void Transit::acknowledge(Now now, Passage& passage, Effects& out) {
  if (passage.is_over() && !std::exchange(passage.is_answered, true)) commit(now, passage, out);
}

void Transit::step(Now now, const SiteName& from, const FinishedAck& message, Effects& out) {
  auto* passage = of_origin(from, message.run);
  if (passage == nullptr) return;
  acknowledge(now, *passage, out);
  if (!passage->is_given_up) to_host(*passage, message, out);
}

void Transit::step(Now now, const SiteName& from, const ReturnAck& message, Effects& out) {
  auto* passage = of_origin(from, message.run);
  if (passage == nullptr) return;
  acknowledge(now, *passage, out);
  if (!passage->is_given_up) to_host(*passage, message, out);
}

void Transit::step(Now now, const SiteName& from, const OutputsAck& message, Effects& out) {
  auto* passage = of_origin(from, message.run);
  if (passage == nullptr || passage->is_given_up) return;
  if (std::exchange(passage->outputs_kept, false)) commit(now, *passage, out);
  to_host(*passage, message, out);
}

// A host asks for the runs of each origin under a number of their own, so one answer concerns one host.
void Transit::step(Now, const SiteName& from, const Renewed& message, Effects& out) const {
  std::map<SiteName, Renewed> by_host;
  for (const auto& run : message.runs) {
    const auto* passage = find_from(from, run);
    if (passage != nullptr && !passage->is_over()) by_host[passage->host].runs.push_back(passage->run_at_host());
  }
  for (auto& [host, renewed] : by_host) {
    renewed.number = message.number;
    out.send.push_back({host, std::move(renewed)});
  }
}

}  // namespace hansa
