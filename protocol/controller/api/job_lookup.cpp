#include "protocol/controller/api/job_lookup.hpp"

#include <algorithm>

#include "hansa/types/centres.hpp"
#include "hansa/types/job_rights.hpp"
#include "messages/jobs.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/copies/holders.hpp"

namespace hansa {
namespace {

// Formats task numbers as "1-20". For an array with many gaps it gives only their count and range: "40 of 1-200".
std::string in_short(const ArraySpec& array) {
  constexpr std::size_t legible = 80;
  const auto& tasks = array.tasks;
  auto text = format_array(array);
  if (text.size() <= legible) return text;
  return std::to_string(tasks.size()) + " of " + std::to_string(tasks.front()) + "-" + std::to_string(tasks.back());
}

// Reverses site_in_job_name(): "wujiang" for "wujiang-3fa9c1". Empty for a name of another form.
SiteName centre_in_job_name(const SiteName& site) {
  constexpr std::size_t alias_digits = 6;
  const auto dash = site.value.rfind('-');
  const bool has_alias = dash != std::string::npos && site.value.size() - dash - 1 == alias_digits &&
                         site.value.find_first_not_of("0123456789abcdef", dash + 1) == std::string::npos;
  return has_alias ? SiteName{site.value.substr(0, dash)} : SiteName{};
}

}  // namespace

std::string text_of(const JobName& name) {
  return format_job(name.site, {.store = {}, .number = name.number, .task = name.task});
}

std::optional<JobId> resolve_for(const Caller& caller, const Origin& origin, std::uint64_t number, std::int32_t task) {
  const auto id = origin.resolve(number, task);
  return id && sees_job(caller, *id, *origin.find(*id)->record.request) ? id : std::nullopt;
}

Result<JobId> JobLookup::find(const Caller& caller, const JobName& name) const {
  if (name.site != self_) return is_elsewhere(name, ReasonCode::ask_there);
  if (auto id = resolve_for(caller, origin_, name.number, name.task)) return *id;
  if (name.task != JobId::no_task) {
    if (const auto array = resolve_for(caller, origin_, name.number, JobId::no_task))
      return why_no_task(*array, name.task);
  }
  const auto what = format_job(name.site, {.number = name.number, .task = name.task});
  return not_found(with_family_hint(caller, {ReasonCode::job_not_found, {{"job", what}}}));
}

// The error for a task of a known array that has no record: it is not split off yet, or it never existed.
Error JobLookup::why_no_task(const JobId& array, std::int32_t task) const {
  const auto whole = format_job(self_, array);
  const auto what = whole + "_" + std::to_string(task);
  ArraySpec known{.tasks = origin_.find(array)->record.array->tasks};
  if (std::binary_search(known.tasks.begin(), known.tasks.end(), task)) {
    return refusal({ReasonCode::task_in_array, {{"task", what}}});
  }
  const auto& jobs = origin_.jobs();
  for (auto job = jobs.upper_bound(array); job != jobs.end() && is_task_of(job->first, array); ++job) {
    known.tasks.push_back(job->first.task);
  }
  std::sort(known.tasks.begin(), known.tasks.end());
  if (known.empty()) return not_found({ReasonCode::no_tasks, {{"task", what}, {"job", whole}}});
  return not_found({ReasonCode::task_not_found, {{"task", what}, {"job", whole}, {"tasks", in_short(known)}}});
}

Error JobLookup::is_elsewhere(const JobName& name, const Reason& next) const {
  if (!peers_.knows(name.site)) {
    const auto centre = centre_in_job_name(name.site);
    const auto* member = membership_.find(centre);
    const bool is_centre = member == nullptr || has_centre_label(member->record->value.labels);  // or an outer peer
    if (peers_.find(centre) != nullptr && is_centre)
      return not_found({ReasonCode::job_behind_centre, {{"job", text_of(name)}, {"site", centre.value}}});
    return not_found({ReasonCode::job_of_unknown_site, {{"job", text_of(name)}, {"site", name.site.value}}});
  }
  return not_found(
      quoting({ReasonCode::job_elsewhere, {{"job", text_of(name)}, {"site", name.site.value}}}, "next", next));
}

// The error names the holders of the origin's copies too, because the origin may be down. This site is left out.
Error JobLookup::ask_elsewhere(const JobName& name) const {
  const SiteRecord unsigned_own{.site = self_}, unheard_origin{.site = name.site};
  std::vector members{membership_.own_record() ? &membership_.own_record()->value : &unsigned_own};
  for (const auto& site : membership_.reachable_members()) members.push_back(&membership_.find(site)->record->value);
  const auto* origin = membership_.find(name.site);
  auto holders = likely_holders(origin ? origin->record->value : unheard_origin, members);
  holders.resize(std::min(holders.size(), holders_));
  Reason keepers;
  for (const auto& site : holders) {
    if (site == self_) continue;
    keepers = keepers.empty() ? said(site.value)
                              : Reason(ReasonCode::keeper_or_keeper, {{"first", keepers}, {"site", site.value}});
  }
  if (keepers.empty()) return is_elsewhere(name, ReasonCode::ask_there);
  return is_elsewhere(name, {ReasonCode::ask_there_or_keepers, {{"keepers", keepers}}});
}

Error JobLookup::act_elsewhere(const ActOnJob& call) const {
  return is_elsewhere(call.job, {ReasonCode::act_there, {{"act", to_word(call.act)}}});
}

}  // namespace hansa
