#include "protocol/controller/api/site_actions.hpp"

#include <algorithm>

#include "messages/federation.hpp"
#include "protocol/controller/hosting/guest_return.hpp"

namespace hansa {
namespace {

std::string counted(std::uint64_t count, const char* one, const char* many) {
  return std::to_string(count) + " " + (count == 1 ? one : many);
}

}  // namespace

void SiteActions::set_draining(bool draining, Effects& out) {
  condition_.draining = draining;
  out.persist.emplace_back(PutFact{"draining", draining ? 1u : 0u});
}

void SiteActions::drain(Now now, Effects& out) {
  set_draining(true, out);
  return_waiting_guests(now, self_, host_, out);
}

// While the site was drained, home was no place for its jobs.
void SiteActions::resume(Effects& out) {
  set_maintenance({}, out);
  set_draining(false, out);
  placer_.look_again_at_all();
}

void SiteActions::set_maintenance(const Maintenance& when, Effects& out) {
  if (condition_.maintenance == when) return;
  condition_.maintenance = when;
  look_again_.reset();
  out.persist.emplace_back(PutFact{maintenance_from_fact, static_cast<std::uint64_t>(when.from.unix_ms)});
  out.persist.emplace_back(PutFact{maintenance_until_fact, static_cast<std::uint64_t>(when.until.unix_ms)});
}

Status SiteActions::plan(Now now, Maintenance when, Effects& out) {
  if (when.from.known() && when.from <= now.wall) {
    return usage_error(in_field("at_ms", ReasonCode::must_be_future));
  }
  if (when.until.known() && when.until <= std::max(now.wall, when.from)) {
    return usage_error(in_field("until_ms", ReasonCode::must_follow_beginning));
  }
  const bool at_once = !when.from.known();
  if (at_once && when.until.known()) when.from = now.wall;
  set_maintenance(when, out);
  if (at_once) drain(now, out);
  follow_plan(now, out);
  return success();
}

// Wall clocks are set now and then: it is looked at once a minute at least.
void SiteActions::follow_plan(Now now, Effects& out) {
  constexpr Duration look_every = std::chrono::minutes(1);
  const auto when = condition_.maintenance;
  if (!when.planned()) return;
  if (when.is_over(now.wall)) {
    out.events.push_back({.kind = "maintenance_ended", .at = now.wall, .site = self_});
    return resume(out);
  }
  if (when.has_begun(now.wall) && !condition_.draining) {
    const auto end = when.until.known() ? format_utc_seconds(when.until) : "hansa resume";
    out.events.push_back({.kind = "maintenance_began", .at = now.wall, .site = self_, .text = "until " + end});
    drain(now, out);
  }
  const auto next = when.has_begun(now.wall) ? when.until : when.from;
  look_again_.reset();
  if (!next.known()) return;
  const Duration left = std::chrono::milliseconds(next.unix_ms - now.wall.unix_ms);
  look_again_ = now.instant + std::min(left, look_every);
}

Status SiteActions::wind_down(Now now, bool at_once, Effects& out) {
  std::size_t guests = 0;
  std::size_t away = 0;
  for (const auto& [key, run] : host_.runs()) guests += run.record.origin != self_ && Host::occupies(run);
  for (const auto& [id, job] : origin_.jobs()) {
    const auto* host = host_of(job.record.state);
    const bool over = std::holds_alternative<Ended>(job.record.state);
    away += !over && host && *host != self_ ? 1u : 0u;
  }
  if (!condition_.draining) set_draining(true, out);
  return_waiting_guests(now, self_, host_, out);
  if (at_once || guests + away == 0) return success();
  return refusal({ReasonCode::jobs_under_way, {{"guests", guests}, {"away", away}}});
}

void SiteActions::open_again(Effects& out) {
  condition_.draining = false;
  out.persist.emplace_back(PutFact{"draining", 0u});
}

std::optional<Error> SiteActions::why_not_forget(const ActOnSite& call) const {
  const auto& site = call.site;
  if (site == self_) return refusal({ReasonCode::site_itself, {{"site", site.value}}});
  const auto* member = membership_.find(site);
  const bool shares = origin_.has_something_at(site) || host_.has_something_of(site);
  if (!member && !membership_.knows(site) && !shares) {
    return not_found({ReasonCode::site_not_found, {{"site", site.value}}});
  }
  const bool alive = member && member->state == MemberState::alive && !membership_.isolated();
  if (!alive || call.even_if_alive) return std::nullopt;
  return refusal({ReasonCode::site_alive, {{"site", site.value}}});
}

ApiReply SiteActions::forget(Now now, const Caller& caller, const ActOnSite& call, Effects& out) {
  if (auto error = why_not_forget(call)) return std::move(*error);
  const auto comeback = membership_.knows(call.site) ? Comeback::possible : Comeback::excluded;
  auto forgotten = origin_.forget(now, call.site, comeback, out);
  forgotten.runs_let_go = host_.forget(now, call.site, out);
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
