// Transit: passes on what a run's host says.
#include "hansa/types/missing_results.hpp"
#include "protocol/centre/transit.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

// The host of a passage that was given up still has the run. The origin may have placed the job again.
void Transit::stop_at_host(const Passage& passage, Effects& out) {
  to_host(passage, Revoke{.bid = {}, .by_word = passage.state == PassageState::finished}, out);
}

bool Transit::step(Now now, const SiteName& from, const Accepted& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr) return false;
  if (passage->is_given_up) {
    stop_at_host(*passage, out);
    return true;
  }
  auto passed = message;
  if (!message.spared_by.is_zero()) {
    passed.spared_by = store_;  // the only store of the run's host that the origin knows
    if (!passage->is_over()) {
      passage->state = PassageState::started;
      passage->question = PassageQuestion::none;
      passage->host_store = message.spared_by;
      commit(now, *passage, out);
    }
  } else if (passage->state == PassageState::awarded) {
    passage->state = PassageState::accepted;
    rule(Rule::acceptance_is_recorded_at_centre) ? commit(now, *passage, out) : arm(now, *passage);
  }
  // Nobody will confirm this run, so the host would repeat Accepted for ever (H42).
  if (passage->is_origin_forgotten && passage->state == PassageState::accepted)
    ask(now, *passage, PassageQuestion::take_back, out);
  to_origin(*passage, passed, out);
  if (!rule(Rule::centre_makes_up_no_confirm)) to_host(*passage, Confirm{}, out);
  return true;
}

void Transit::step(Now now, const SiteName& from, const Progress& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr) return;
  if (passage->is_given_up) return message.host_is_silent ? void() : stop_at_host(*passage, out);
  if (message.host_is_silent && passage->outputs_kept) return to_origin(*passage, message, out);
  if (passage->is_over() || passage->state == PassageState::awarded) return;
  if (message.phase >= RunPhase::running && passage->state != PassageState::started) {
    passage->state = PassageState::started;
    passage->started_at = {now.wall.unix_ms - (message.since / std::chrono::milliseconds(1))};
    if (passage->question == PassageQuestion::take_back) passage->question = PassageQuestion::none;
    commit(now, *passage, out);
  }
  auto passed = message;
  passed.where = passage->pool;
  to_origin(*passage, std::move(passed), out);
}

bool Transit::step(Now now, const SiteName& from, const Finished& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr) return false;
  if (passage->is_given_up) {
    to_host(*passage, FinishedAck{}, out);
    to_host(*passage, OutputsAck{}, out);
    return true;
  }
  if (passage->state == PassageState::returned) return true;  // a run has one end
  // The centre's sums have long had the room that a repetition tells of.
  const bool tells_of_room = !message.pool_with_room.empty() && !passage->is_over();
  Finished passed{.outcome = message.outcome, .pool_with_room = tells_of_room ? passage->pool : ""};
  if (!passed.outcome.where.empty()) passed.outcome.where = passage->pool;
  if (passage->is_cancelled() && passed.outcome.state == FinalState::cancelled) {
    passed.outcome.reason = passage->text;
    replace_missing(passed.outcome, message.outcome.missing);
  }
  const bool is_news = *std::exchange(passage->outcome, passed.outcome) != passed.outcome;
  if (!passage->is_over()) {
    passage->outputs_kept = !passed.outcome.outputs.is_zero() || passed.outcome.checkpoint->exists();
    end(now, *passage, PassageState::finished, out);
  } else if (is_news) {
    commit(now, *passage, out);
  }
  to_origin(*passage, std::move(passed), out);
  return true;
}

bool Transit::step(Now now, const SiteName& from, const Return& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr) return false;
  if (passage->is_given_up) {
    to_host(*passage, ReturnAck{}, out);
    return true;
  }
  if (!passage->is_over()) {
    passage->return_reason = message.reason;
    passage->text = message.text;
    end(now, *passage, PassageState::returned, out);
  }
  say_end(*passage, out);
  return true;
}

// A host that has lost its store refuses a repeated award of a run that it had accepted.
void Transit::step(Now now, const SiteName& from, const Refused& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr) return;
  if (passage->state != PassageState::awarded) {
    if (!passage->is_over()) report_lost(now, *passage, out);
    return say_end(*passage, out);
  }
  give_up(now, *passage, out);
  to_origin(*passage, message, out);
}

void Transit::step(Now now, const SiteName& from, const Revoked& message, Effects& out) {
  auto* passage = of_host(from, message.run);
  if (passage == nullptr || passage->is_given_up) return;
  if (passage->is_over()) return say_end(*passage, out);
  if (passage->is_cancelled()) {
    report_cancelled(now, *passage, out);
    return say_end(*passage, out);
  }
  const bool was_asked_back = passage->question == PassageQuestion::take_back && !passage->is_origin_forgotten;
  was_asked_back || passage->state == PassageState::awarded ? give_up(now, *passage, out)
                                                            : report_lost(now, *passage, out);
  to_origin(*passage, message, out);
}

void Transit::step(Now, const SiteName& from, const Renew& message, Effects& out) const {
  std::map<SiteName, Renew> by_origin;
  for (const auto& run : message.runs) {
    const auto* passage = find_at_host(run);
    if (passage == nullptr || passage->host != from) continue;
    if (passage->is_given_up) stop_at_host(*passage, out);
    if (!passage->is_over()) by_origin[passage->origin].runs.push_back(passage->run);
  }
  for (auto& [origin, renew] : by_origin) {
    renew.number = message.number;
    out.send.push_back({origin, std::move(renew)});
  }
}

}  // namespace hansa
