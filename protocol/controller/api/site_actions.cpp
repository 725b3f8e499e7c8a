#include "protocol/controller/api/site_actions.hpp"

#include <algorithm>
#include <utility>

#include "messages/federation.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/hosting/guest_return.hpp"
#include "protocol/market/aims.hpp"

namespace hansa {
namespace {

std::string counted(std::uint64_t count, const char* one, const char* many) {
  return std::to_string(count) + " " + (count == 1 ? one : many);
}

}  // namespace

void SiteActions::restore(Now now, const std::map<std::string, std::uint64_t>& facts,
                          const std::map<std::string, std::string>& stored_documents, Effects& out) {
  const auto drained = facts.find(draining_fact);
  condition_.draining = drained != facts.end() && drained->second != 0;
  condition_.maintenance = restore_plan(now.wall, facts, stored_documents, out);
  if (condition_.draining) announced_until_ = now.wall;
}

void SiteActions::set_draining(Now now, bool draining, Effects& out) {
  if (std::exchange(condition_.draining, draining) == draining) return;
  out.persist.emplace_back(PutFact{draining_fact, draining ? 1u : 0u});
  if (draining) return return_waiting_guests(now, self_, host_, out);
  placer_.look_again_at_all();  // this site's jobs could not be placed here while it was drained
}

Status SiteActions::plan(Now now, Maintenance when, Effects& out) {
  if (when.from.known() && when.from <= now.wall) {
    return usage_error(in_field("at_ms", ReasonCode::must_be_future));
  }
  if (when.until.known() && when.until <= std::max(now.wall, when.from)) {
    return usage_error(in_field("until_ms", ReasonCode::must_follow_beginning));
  }
  if (!when.from.known()) {
    auto& drain = condition_.maintenance.drain;
    drain = {.from = drain.planned() ? drain.from : now.wall,
             .until = when.until,
             .reason = when.reason.empty() ? drain.reason : when.reason};
  } else if (auto added = add_window(std::move(when)); !added) {
    return added;
  }
  save_plan(condition_.maintenance, out);
  follow_plan(now, out);
  return success();
}

Status SiteActions::add_window(Maintenance window) {
  auto& windows = condition_.maintenance.windows;
  const auto place = std::ranges::lower_bound(windows, window.from, {}, &Maintenance::from);
  if (place != windows.end() && place->from == window.from) {
    place->until = window.until;
    if (!window.reason.empty()) place->reason = std::move(window.reason);
    return success();
  }
  if (windows.size() >= maintenance_windows_max)
    return refusal({ReasonCode::too_many_windows, {{"most", maintenance_windows_max}}});
  windows.insert(place, std::move(window));
  return success();
}

Maintenance SiteActions::resume(Now now, Effects& out) {
  auto& [drain, windows] = condition_.maintenance;
  const auto begun = std::erase_if(windows, [&](const Maintenance& window) { return window.has_begun(now.wall); });
  Maintenance cancelled;
  if (begun == 0 && !drain.planned() && !windows.empty()) {
    cancelled = std::move(windows.front());
    windows.erase(windows.begin());
  }
  drain = {};
  save_plan(condition_.maintenance, out);
  follow_plan(now, out);
  placer_.look_again_at_all();
  return cancelled;
}

// The wall clock can be set at any time, so a plan is checked at least once a minute.
void SiteActions::follow_plan(Now now, Effects& out) {
  constexpr Duration look_every = std::chrono::minutes(1);
  drop_what_is_over(now, out);
  announce_begun_windows(now, out);
  set_draining(now, present_drain(condition_.maintenance, now.wall).planned(), out);
  look_again_.reset();
  for (const auto& window : closed_times(condition_.maintenance)) {
    const auto next = window.has_begun(now.wall) ? window.until : window.from;
    if (!next.known()) continue;
    const auto at = std::min(instant_of(now, next), now.instant + look_every);
    look_again_ = std::min(at, look_again_.value_or(at));
  }
}

void SiteActions::drop_what_is_over(Now now, Effects& out) {
  auto& [drain, windows] = condition_.maintenance;
  auto ended = std::erase_if(windows, [&](const Maintenance& window) { return window.is_over(now.wall); });
  if (drain.is_over(now.wall)) {
    drain = {};
    ++ended;
  }
  if (ended == 0) return;
  out.events.insert(out.events.end(), ended, {.kind = "maintenance_ended", .at = now.wall, .site = self_});
  save_plan(condition_.maintenance, out);
}

void SiteActions::announce_begun_windows(Now now, Effects& out) {
  for (const auto& window : condition_.maintenance.windows) {
    if (!window.has_begun(now.wall) || window.has_begun(announced_until_)) continue;
    auto text = "until " + (window.until.known() ? format_utc_seconds(window.until) : "hansa resume");
    if (!window.reason.empty()) text += ": " + window.reason;
    out.events.push_back({.kind = "maintenance_began", .at = now.wall, .site = self_, .text = std::move(text)});
  }
  announced_until_ = now.wall;
}

Status SiteActions::may_leave(const LeaveFederation& call) const {
  constexpr std::size_t named_max = 5;
  std::size_t guests = 0;
  std::size_t away = 0;
  std::string first_away;
  for (const auto& [key, run] : host_.runs())
    guests += run.record.origin != self_ && (Host::occupies(run) || run.collecting);
  for (const auto& [id, job] : origin_.jobs()) {
    const auto* ended = std::get_if<Ended>(&job.record.state);
    const auto* host = ended != nullptr && !ended->outputs_home ? &ended->host : host_of(job.record.state);
    if (!host || *host == self_) continue;
    if (++away <= named_max) first_away += (away > 1 ? ", " : "") + format_job(self_, id);
  }
  if (call.at_once || (away == 0 && (guests == 0 || call.cancels_guests))) return success();
  if (away > named_max) first_away += ", …";
  return refusal({ReasonCode::jobs_under_way, {{"guests", guests}, {"away", away}, {"jobs", first_away}}});
}

void SiteActions::wind_down(Now now, Effects& out) {
  condition_.leaving = true;
  placer_.keep_jobs_here(true);
  return_waiting_guests(now, self_, host_, out);
}

void SiteActions::open_again() {
  condition_.leaving = false;
  placer_.keep_jobs_here(false);
  placer_.look_again_at_all();
}

std::optional<Error> SiteActions::why_not_forget(const ActOnSite& call, const Centre* centre) const {
  const auto& site = call.site;
  if (site == self_) return refusal({ReasonCode::site_itself, {{"site", site.value}}});
  const auto* member = membership_.find(site);
  const bool shares =
      origin_.has_something_at(site) || host_.has_something_of(site) || (centre != nullptr && centre->deals_with(site));
  if (!member && !membership_.knows(site) && !shares) {
    return not_found({ReasonCode::site_not_found, {{"site", site.value}}});
  }
  const bool alive = member && member->state == MemberState::alive && !membership_.isolated();
  const bool is_heard_outside = !member && centre != nullptr && centre->neighbours().hears_of(site);
  if ((!alive && !is_heard_outside) || call.even_if_alive) return std::nullopt;
  return refusal({ReasonCode::site_alive, {{"site", site.value}}});
}

ApiReply SiteActions::forget(Now now, const Caller& caller, const ActOnSite& call, Centre* centre, Effects& out) {
  if (auto error = why_not_forget(call, centre)) return std::move(*error);
  const auto comeback = membership_.knows(call.site) ? Comeback::possible : Comeback::excluded;
  auto forgotten = origin_.forget(now, call.site, comeback, out);
  forgotten.runs_let_go = host_.forget(now, call.site, out);
  if (centre != nullptr) centre->forget(now, call.site, forgotten, out);
  out.events.push_back({.kind = "site_forgotten",
                        .at = now.wall,
                        .site = call.site,
                        .text = "by " + caller.user + ": " +
                                counted(forgotten.jobs_given_up, "job was given up, ", "jobs were given up, ") +
                                std::to_string(forgotten.runs_perhaps_alive) + " of them may still be alive there; " +
                                counted(forgotten.runs_let_go, "run of its jobs here no longer waits for it",
                                        "runs of its jobs here no longer wait for it")});
  return ApiAnswer{forgotten};
}

}  // namespace hansa
