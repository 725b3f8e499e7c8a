#include "protocol/controller/shares/journal_shares.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "messages/limits.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

// An organisation may always use this much, however full the disk is.
constexpr std::uint64_t journal_share_min = 1u << 20;

// Estimates a job's bytes in the journal. Each task of an array gets a record with the whole request.
std::uint64_t bytes_of_records(const Shared<JobRequest>& request, const ArraySpec& array) {
  return encode(JobRecord{.request = request}).size() * (1 + array.tasks.size());
}

}  // namespace

// The free bytes that organisations may share. Unlimited until the disk has been measured.
std::uint64_t JournalShares::room() const {
  if (condition_.disk_free_bytes == 0) return UINT64_MAX;
  const auto free = std::max(condition_.disk_free_bytes, options_.disk_free_min) - options_.disk_free_min;
  return free + (options_.volumes != nullptr ? options_.volumes->idle_bytes() : 0);
}

std::optional<Error> JournalShares::refuse(const Caller& caller, const SubmitJobs& call) const {
  if (!is_platform_user(caller.user)) return std::nullopt;
  std::uint64_t more = 0;
  for (const auto& each : call.jobs) {
    if (!origin_.submitted_before(each)) more += each.payload->size() + bytes_of_records(each.request, each.array);
  }
  const auto party = parties_.find(party_of(caller.user));
  const auto own = party == parties_.end() ? 0 : party->second.bytes;
  if (more == 0 || own + more <= 2 * journal_share_min || own + more <= own / 4 + room() / 4) return std::nullopt;
  return overloaded({ReasonCode::journal_share_used, {{"bytes", own + more}}});
}

void JournalShares::follow(const JobId& id, Effects& out) {
  forget(id);
  const auto* job = origin_.find(id);
  if (job == nullptr || !is_platform_user(job->record.request->user)) return;
  const auto& request = *job->record.request;
  auto& party = parties_[party_of(request.user)];
  const auto bytes = bytes_of_records(job->record.request, *job->record.array) +
                     (id.task == JobId::no_task ? request.home->payload_bytes : 0);
  jobs_[id] = {&party, bytes};
  party.bytes += bytes;
  note_if_ended({.store = id.store, .number = id.number}, party);
  if (is_done(job->record)) drop_payloads(party, out);
}

void JournalShares::forget(const JobId& id) {
  const auto counted = jobs_.extract(id);
  if (!counted) return;
  auto& party = *counted.mapped().party;
  party.bytes -= counted.mapped().bytes;
  for (const bool has_results : {false, true}) {
    if (const auto ended = party.ended.extract({has_results, id})) party.ended_bytes -= ended.mapped();
  }
}

// Once a job and all its tasks have ended, notes how many bytes dropping its payload would free. The inputs of a job
// with results are not counted, because its user may still need their list to merge the results.
void JournalShares::note_if_ended(const JobId& whole, Party& party) const {
  const auto* job = origin_.find(whole);
  if (job == nullptr || job->record.request->home->payload_bytes == 0 || origin_.active_tasks(whole) > 0) return;
  if (party.ended.contains({false, whole}) || party.ended.contains({true, whole})) return;
  bool has_results = false;
  const auto& jobs = origin_.jobs();
  for (auto each = jobs.lower_bound(whole); each != jobs.end() && each->first.number == whole.number; ++each) {
    const auto* ended = std::get_if<Ended>(&each->second.record.state);
    if (ended == nullptr) return;
    has_results = has_results || !ended->outcome->outputs.is_zero();
  }
  const auto& request = *job->record.request;
  party.ended_bytes += party.ended[{has_results, whole}] =
      request.home->payload_bytes + (has_results ? 0 : request.bundle_bytes);
}

void JournalShares::drop_payloads(Party& party, Effects& out) {
  if (party.ended_bytes <= journal_share_min) return;
  const auto kept_max = std::max(journal_share_min, std::min(room(), options_.chunk_store_bytes_max) / 16);
  while (party.ended_bytes > kept_max) {
    const auto first = party.ended.extract(party.ended.begin());
    party.ended_bytes -= first.mapped();
    origin_.drop_payload(first.key().second, out);
  }
}

}  // namespace hansa
