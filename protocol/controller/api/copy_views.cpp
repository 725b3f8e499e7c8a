#include "protocol/controller/api/copy_views.hpp"

#include "hansa/types/missing_results.hpp"
#include "messages/copies.hpp"
#include "messages/outlook.hpp"
#include "protocol/copies/job_copy.hpp"

namespace hansa {
namespace {

// The state that the job's origin would show, as far as the record alone tells.
std::string_view state_of(const JobRecord& record) {
  if (const auto* ended = std::get_if<Ended>(&record.state)) return to_word(ended->outcome->state);
  if (record.cancel_wished) return "COMPLETING";
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return delegated && delegated->started ? "RUNNING" : "PENDING";
}

}  // namespace

JobView CopyViews::view(Now now, const JobCopy& copy) const {
  const auto& record = copy.record;
  const auto& request = *record.request;
  JobView view{.id = record.id,
               .id_text = format_job(copy.origin, record.id),
               .name = request.name,
               .user = request.user + "@" + copy.origin.value,
               .state = std::string(state_of(record)),
               .reason = membership_.is_absent(copy.origin)
                             ? Reason(ReasonCode::awaiting_origin, {{"site", copy.origin.value}})
                             : record.reason.why(),
               .origin = copy.origin,
               .resources = describe(request.resources),
               .time_limit = request.resources.time_limit,
               .epoch = record.epoch.value,
               .submitted = record.submitted,
               .age = std::chrono::milliseconds(std::max<std::int64_t>(now.wall.unix_ms - copy.as_of.unix_ms, 0)),
               .next = outlook_of(copy),
               .copy_at = self_,
               .array_tasks_waiting = static_cast<std::uint32_t>(record.array->tasks.size()),
               .request = without_home(record.request)};
  if (is_sealed(record)) {  // its request holds only the defaults
    view.resources.clear();
    view.time_limit = {};
  }
  const auto* run = host_.find({.job = record.id, .epoch = record.epoch});
  const bool is_here = run != nullptr && run->record.origin == copy.origin;
  if (is_here) {
    view.request = views_.guest_view(now, *run).request;
    view.resources = describe(view.request->resources);
  }
  if (const auto* host = host_of(record.state)) view.host = *host;
  if (const auto* ended = std::get_if<Ended>(&record.state)) {
    const auto& missing = ended->outcome->missing;
    view.reason = without_missing(ended->outcome->reason);
    mark_missing(view.reason, missing);
    view.host = ended->host;
    view.host_is_final = true;
    view.where = ended->outcome->where;
    view.started = ended->outcome->started;
    view.ended = ended->outcome->ended;
    view.outputs_home = ended->outputs_home;
    view.outcome = *ended->outcome;
    return view;
  }
  // If the run is at this site, its live state is newer than the origin's copy.
  if (!is_here) return view;
  view.state = views_.state_of(*run);
  view.age = Duration{0};
  views_.fill_from_run(now, *run, view);
  return view;
}

// Says what the custodian can do with the job, and which sites' operators must still agree.
Reason CopyViews::outlook_of_adopted(const JobCopy& copy) const {
  const auto& origin = copy.origin.value;
  std::string sites;
  for (const auto& site : custodian_.unwilling(copy.origin)) sites += (sites.empty() ? "" : ", ") + site.value;
  Reason next(ReasonCode::next_custodian, {{"origin", origin}});
  if (!sites.empty()) {
    next.add({ReasonCode::next_agreement, {{"sites", sites}, {"origin", origin}, {"custodian", self_.value}}});
  }
  return next;
}

Reason CopyViews::outlook_of(const JobCopy& copy) const {
  if (is_sealed(copy.record)) return {ReasonCode::copy_is_sealed, {{"origin", copy.origin.value}}};
  if (!membership_.is_absent(copy.origin)) return {};
  if (custodian_.has_adopted(copy.origin)) return outlook_of_adopted(copy);
  if (std::holds_alternative<Ended>(copy.record.state)) return {};
  const auto* delegated = std::get_if<Delegated>(&copy.record.state);
  if (!delegated) return {ReasonCode::next_origin_back, {{"origin", copy.origin.value}}};
  return {ReasonCode::next_result_kept, {{"site", delegated->host.value}, {"origin", copy.origin.value}}};
}

}  // namespace hansa
