// Transit: the table of passages, their timers, and what the centre decides by itself.
#include "protocol/centre/transit.hpp"

#include "hansa/types/missing_results.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {
namespace {

Reason why_lost(const Passage& passage) {
  return {ReasonCode::lost_behind_centre, {{"region", region_of_summed_pool(passage.pool)}}};
}

}  // namespace

void Transit::restore(Now now, std::vector<Passage> passages, Duration uptime, Effects& out) {
  uptime_ = Uptime(now.instant, uptime);
  for (auto& passage : passages) {
    if (passage.centre_store == store_) {
      arm(now, put(std::move(passage)));
    } else {
      out.persist.emplace_back(no_document_of(passage));
    }
  }
}

void Transit::open(Now now, Passage passage, Effects& out) {
  passage.centre_store = store_;
  if (passage.is_over()) passage.kept_since = uptime_.stamp(now.instant);
  commit(now, put(std::move(passage)), out);
}

Passage& Transit::put(Passage passage) {
  const auto run = passage.run;
  by_run_at_host_[passage.run_at_host()] = run;
  if (!passage.is_over()) open_.insert(run);
  if (passage.outputs_kept) with_files_.insert(run);
  return passages_[run] = std::move(passage);
}

const Passage* Transit::find(const RunKey& run) const {
  const auto found = passages_.find(run);
  return found == passages_.end() ? nullptr : &found->second;
}

const Passage* Transit::find_from(const SiteName& origin, const RunKey& run) const {
  const auto* passage = find(run);
  return passage != nullptr && passage->origin == origin ? passage : nullptr;
}

const Passage* Transit::find_at_host(const RunKey& run_at_host) const {
  const auto found = by_run_at_host_.find(run_at_host);
  return found == by_run_at_host_.end() ? nullptr : find(found->second);
}

Passage* Transit::of_origin(const SiteName& from, const RunKey& run) {
  return find_from(from, run) != nullptr ? &passages_.at(run) : nullptr;
}

Passage* Transit::of_host(const SiteName& from, const RunKey& run_at_host) {
  const auto* passage = find_at_host(run_at_host);
  return passage != nullptr && passage->host == from ? &passages_.at(passage->run) : nullptr;
}

void Transit::commit(Now now, Passage& passage, Effects& out) {
  out.persist.emplace_back(document_of(passage));
  has_changed_ = true;
  tries_.erase(passage.run);
  passage.outputs_kept ? void(with_files_.insert(passage.run)) : void(with_files_.erase(passage.run));
  arm(now, passage);
}

// --- Timers ---------------------------------------------------------------------------------------------------------

// A passage is kept as long as a host keeps its run, since logs and files are asked for through it.
std::optional<Instant> Transit::expiry(Now now, const Passage& passage) const {
  if (!passage.is_over() || passage.owes_charge || (!passage.is_answered && !passage.is_origin_forgotten))
    return std::nullopt;
  const auto kept_for = std::max(options_.retention, passage.outputs_kept ? options_.outputs_kept : Duration{0});
  return uptime_.instant_of(passage.kept_since, now.instant) + kept_for;
}

void Transit::arm(Now now, const Passage& passage) {
  auto next = expiry(now, passage);
  if (passage.state == PassageState::awarded) {
    next = now.instant + award_patience;
  } else if (passage.is_over() ? !passage.is_answered
                               : passage.question != PassageQuestion::none || passage.is_cancelled()) {
    const auto tries = tries_.find(passage.run);
    next = earlier_of(next, now.instant + options_.resend.after(tries == tries_.end() ? 0 : tries->second));
  }
  timers_.arm(passage.run, now.instant, next);
}

void Transit::tick(Now now, Effects& out) {
  constexpr std::size_t at_once_max = 1'024;
  for (const auto& run : timers_.take_due(now.instant, at_once_max)) {
    auto& passage = passages_.at(run);
    if (expiry(now, passage).value_or(end_of_time) <= now.instant) {
      drop(passage, out);
    } else if (passage.state == PassageState::awarded) {
      give_up(now, passage, out);
    } else {
      passage.is_over() ? say_end(passage, out) : say_question(passage, out);
      ++tries_[run];
      arm(now, passage);
    }
  }
}

void Transit::drop(const Passage& passage, Effects& out) {
  const auto run = passage.run;
  out.persist.emplace_back(no_document_of(passage));
  by_run_at_host_.erase(passage.run_at_host());
  tries_.erase(run);
  with_files_.erase(run);
  passages_.erase(run);
}

// --- Ends -----------------------------------------------------------------------------------------------------------

void Transit::end(Now now, Passage& passage, PassageState state, Effects& out) {
  ended_.push_back({passage.run, passage.state != PassageState::awarded});
  open_.erase(passage.run);
  passage.state = state;
  passage.question = PassageQuestion::none;
  passage.kept_since = uptime_.stamp(now.instant);
  commit(now, passage, out);
}

// For a run that has not started, and whose origin either has asked for it or will give it up. So nothing is repeated.
void Transit::give_up(Now now, Passage& passage, Effects& out) {
  passage.is_given_up = passage.is_answered = true;
  end(now, passage, PassageState::revoked, out);
}

// Nobody acknowledges Revoked, and the origin may not be asking. So the loss is told as an end that is acknowledged.
void Transit::report_lost(Now now, Passage& passage, Effects& out) {
  if (passage.is_cancelled()) return report_cancelled(now, passage, out);
  const auto why = why_lost(passage);
  passage.is_given_up = true;
  if (passage.state == PassageState::started) {
    passage.outcome = Outcome{.state = FinalState::node_fail, .reason = why, .ended = now.wall, .where = passage.pool};
    return end(now, passage, PassageState::finished, out);
  }
  passage.return_reason = ReturnReason::start_failed;
  passage.text = why;
  end(now, passage, PassageState::returned, out);
}

// The end is told again without its files, so that the origin stops waiting for them.
void Transit::report_lost_files(Now now, Passage& passage, Effects& out) {
  auto& outcome = passage.outcome.edit();
  outcome.outputs = {};
  outcome.checkpoint = {};
  outcome.datasets = {};
  replace_missing(outcome, all_results_lost(region_of_summed_pool(passage.pool), why_lost(passage)));
  passage.outputs_kept = passage.is_answered = false;
  commit(now, passage, out);
}

// For a cancelled run whose host has no end to tell.
void Transit::report_cancelled(Now now, Passage& passage, Effects& out) {
  passage.is_given_up = true;
  passage.outcome = Outcome{.state = FinalState::cancelled, .reason = passage.text, .ended = now.wall};
  end(now, passage, PassageState::finished, out);
}

// An origin takes Finished only for a run that it has confirmed. So a run that is only awarded is given up instead.
void Transit::cancel(Now now, const RunKey& run, const Reason& why, Effects& out) {
  auto& passage = passages_.at(run);
  if (passage.is_over() || passage.is_cancelled()) return;
  if (passage.state == PassageState::awarded) return give_up(now, passage, out);
  passage.text = why;
  commit(now, passage, out);
  say_question(passage, out);
}

void Transit::say_end(const Passage& passage, Effects& out) {
  if (passage.state == PassageState::revoked) to_origin(passage, Revoked{}, out);
  if (passage.state == PassageState::returned)
    to_origin(passage, Return{.reason = passage.return_reason, .text = passage.text}, out);
  if (passage.state == PassageState::finished) to_origin(passage, Finished{.outcome = *passage.outcome}, out);
}

void Transit::settle_charge(Now now, const RunKey& run, Effects& out) {
  auto& passage = passages_.at(run);
  passage.owes_charge = false;
  commit(now, passage, out);
}

// --- Questions to the host ------------------------------------------------------------------------------------------

void Transit::ask(Now now, Passage& passage, PassageQuestion question, Effects& out) {
  if (passage.question >= question) return;
  passage.question = question;
  commit(now, passage, out);
}

void Transit::say_question(const Passage& passage, Effects& out) {
  if (passage.is_cancelled()) return to_host(passage, Revoke{.bid = passage.bid, .mode = RevokeMode::always}, out);
  const bool after_loss = passage.question == PassageQuestion::after_loss;
  const auto mode = after_loss ? RevokeMode::always : RevokeMode::if_not_started;
  to_host(passage, Revoke{.bid = passage.bid, .mode = mode, .after_restore = after_loss}, out);
}

// The origin can't see that the host has a new store, so the centre asks in its place (H58, H59).
void Transit::host_store_believed(Now now, const SiteName& host, const StoreId& store, Effects& out) {
  if (!rule(Rule::centre_asks_after_new_store)) return;
  for (const auto& run : open_) {
    auto& passage = passages_.at(run);
    if (passage.host != host || passage.host_store == store) continue;
    ask(now, passage, PassageQuestion::after_loss, out);
    say_question(passage, out);
  }
}

void Transit::forget(Now now, const SiteName& site, Forgotten& counts, Effects& out) {
  for (auto& [run, passage] : passages_) {
    if (passage.host == site && !passage.is_over()) {
      const bool may_have_started = passage.state != PassageState::awarded;
      ++counts.jobs_given_up;
      counts.runs_perhaps_alive += may_have_started ? 1 : 0;
      may_have_started ? report_lost(now, passage, out) : give_up(now, passage, out);
      say_end(passage, out);
    } else if (passage.host == site && passage.outputs_kept) {
      ++counts.jobs_given_up;
      report_lost_files(now, passage, out);
      say_end(passage, out);
    }
    if (passage.origin == site && !passage.is_answered && !passage.is_origin_forgotten) {
      ++counts.runs_let_go;
      passage.is_origin_forgotten = true;
      commit(now, passage, out);
    }
  }
}

}  // namespace hansa
