#include "protocol/controller/custody/custody_service.hpp"

#include "hansa/types/missing_results.hpp"
#include "messages/federation.hpp"

namespace hansa {

// --- Operators' words -----------------------------------------------------------------------------------------------

ApiReply CustodyService::adopt(Now now, const Caller& caller, const ActOnSite& call, Effects& out) {
  const auto& site = call.site;
  if (site == self_) return refusal({ReasonCode::site_itself, {{"site", site.value}}});
  if (!membership_.knows(site) && shelf_.count_of(site) == 0 && !host_.has_something_of(site)) {
    return not_found({ReasonCode::site_not_found, {{"site", site.value}}});
  }
  if (!membership_.is_absent(site)) {
    return refusal({ReasonCode::site_not_lost, {{"site", site.value}}});
  }
  custodian_.adopt(now, site, out);
  out.events.push_back({.kind = "site_adopted", .at = now.wall, .site = site, .text = "by " + caller.user});
  return ApiAnswer{Acknowledged{}};
}

ApiReply CustodyService::entrust(Now now, const Caller& caller, const ActOnSite& call, Effects& out) {
  if (!membership_.knows(call.custodian) || call.custodian == call.site) {
    return not_found({ReasonCode::custodian_not_found, {{"site", call.custodian.value}}});
  }
  custodian_.entrust(call.site, call.custodian, out);
  out.events.push_back({.kind = "site_entrusted",
                        .at = now.wall,
                        .site = call.site,
                        .text = "by " + caller.user + ": " + call.custodian.value +
                                " may have what this site holds of its jobs, while it is absent"});
  return ApiAnswer{Acknowledged{}};
}

bool CustodyService::may_hand_over(const SiteName& origin, const SiteName& to) const {
  if (!membership_.is_absent(origin)) return false;
  return to == self_ ? custodian_.has_adopted(origin) : custodian_.is_entrusted(origin, to);
}

// --- What is handed over --------------------------------------------------------------------------------------------

void CustodyService::step(Now now, const SiteName& from, const AskCustody& m, Effects& out) {
  CustodyReport report{.origin = m.origin,
                       .agreed = may_hand_over(m.origin, from),
                       .with_copies = m.with_copies,
                       .last_run = m.after_run,
                       .last_copy = m.after_copy};
  if (report.agreed) hand_over_runs(report);
  if (report.agreed && m.with_copies) hand_over_copies(report);
  if (!report.agreed && membership_.is_absent(m.origin) && asked_.emplace(m.origin, from).second) {
    out.events.push_back({.kind = "custody_asked",
                          .at = now.wall,
                          .site = from,
                          .text = "asks for what this site holds of the jobs of " + m.origin.value +
                                  "; to agree: hansa site entrust " + m.origin.value + " " + from.value});
  }
  out.send_durable.push_back({from, std::move(report)});
}

void CustodyService::hand_over_runs(CustodyReport& report) const {
  const auto& runs = host_.runs();
  for (auto run = runs.upper_bound(report.last_run); run != runs.end(); ++run) {
    if (run->second.record.origin != report.origin) continue;
    if (report.runs.size() == custodian_.options().page_max) {
      report.more = true;
      return;
    }
    report.last_run = run->first;
    if (auto told = custody_run(run->second)) report.runs.push_back(std::move(*told));
  }
}

void CustodyService::hand_over_copies(CustodyReport& report) const {
  const auto& copies = shelf_.copies();
  for (auto copy = copies.upper_bound(report.last_copy); copy != copies.end(); ++copy) {
    if (copy->second.origin != report.origin) continue;
    if (report.copies.size() == custodian_.options().page_max) {
      report.more = true;
      return;
    }
    report.last_copy = copy->first;
    report.copies.push_back(copy->second.record);
  }
}

void CustodyService::step(Now, const SiteName& from, const AskPayload& m, Effects& out) {
  const auto* run = host_.find(m.run);
  const bool agreed = run && may_hand_over(run->record.origin, from);
  out.send_durable.push_back({from, PayloadTold{.run = m.run, .agreed = agreed, .payload = {}}});
}

// --- What is gathered -----------------------------------------------------------------------------------------------

void CustodyService::step(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  if (!custodian_.has_adopted(m.origin) || !membership_.is_absent(m.origin)) return;
  custodian_.step(from, m, out);
  if (!m.agreed) return;
  for (const auto& record : m.copies) {
    if (record.id.store != store_ && !shelf_.find(record.id)) shelf_.learn(now, m.origin, record, out);
  }
  for (const auto& told : m.runs) {
    if (told.run.job.store != store_) gather(now, from, m.origin, told, out);
  }
}

void CustodyService::gather(Now now, const SiteName& from, const SiteName& origin, const CustodyRun& told,
                            Effects& out) {
  const auto* known = shelf_.find(told.run.job);
  if (auto record = record_by(told, from, known ? &known->record : nullptr)) {
    shelf_.learn(now, origin, std::move(*record), out);
  } else {
    shelf_.confirm(now, told.run.job);
  }
  const auto* copy = shelf_.find(told.run.job);
  if (told.outputs_kept && copy && copy->record.epoch == told.run.epoch) pull_result(*copy, out);
}

void CustodyService::pull_result(const JobCopy& copy, Effects& out) {
  const auto* ended = std::get_if<Ended>(&copy.record.state);
  if (!ended || ended->outputs_home || ended->outcome->outputs.is_zero()) return;
  const RunKey run{.job = copy.record.id, .epoch = copy.record.epoch};
  if (!results_under_way_.insert(run).second) return;
  out.staging.emplace_back(PullOutputs{.run = run, .host = ended->host, .outputs = ended->outcome->outputs});
}

// The host keeps them all the same: its origin has acknowledged nothing.
void CustodyService::result_home(Now now, const OutputsHome& event, Effects& out) {
  if (results_under_way_.erase(event.run) == 0) return;
  const auto* copy = shelf_.find(event.run.job);
  if (!copy || copy->record.epoch != event.run.epoch) return;
  auto record = copy->record;
  auto* ended = std::get_if<Ended>(&record.state);
  if (!ended) return;
  ended->outputs_home = true;
  if (!event.missing.empty()) {
    add_missing(ended->outcome.edit(), event.missing);
    record.reason = ended->outcome->reason;
  }
  shelf_.learn(now, SiteName(copy->origin), std::move(record), out);
}

void CustodyService::tick(Now now, Effects& out) {
  if (const auto due = custodian_.deadline(); due && *due <= now.instant) {
    std::set<SiteName> absent;
    for (const auto& origin : custodian_.adopted()) {
      if (membership_.is_absent(origin)) absent.insert(origin);
    }
    auto members = membership_.reachable_members();
    members.push_back(self_);
    custodian_.tick(now, absent, members, out);
  }
}

}  // namespace hansa
