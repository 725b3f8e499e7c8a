// RestoredJobs: jobs that were submitted after the copy was made.
//
// Hosts and holders know these jobs' requests, but not their scripts. So a job can be reattached to its run, but never
// placed. A member could invent a job, so one that only members report gets no folder, account, mail or data set.
// Nobody can invent a sealed copy, so a job that never left this site gets its whole request back from one.
#include <algorithm>

#include "protocol/controller/custody/restored_jobs.hpp"

namespace hansa {
namespace {

constexpr std::uint64_t lost_jobs_max = 100'000;
constexpr std::uint64_t lost_numbers_max = 10'000'000;

JobRequest without_rights(const JobRequest& told) {
  JobRequest request;
  request.name = told.name;
  request.user = told.user;
  request.resources = told.resources;
  request.home.edit().budget = told.home->budget;
  request.home.edit().options.edit().service = told.home->options->service;  // keeps a replica stoppable
  return request;
}

Ended as_split_array() {
  return {.host = {}, .outcome = Outcome{.state = FinalState::completed, .reason = ReasonCode::tasks_split}};
}

}  // namespace

void RestoredJobs::leave_numbers() {
  if (!last_copied_) return;
  const auto has_answered = [this](const KnownSite& member) {
    return member.site == self_ || (answers_.contains(member.site) && answers_.at(member.site).whole);
  };
  const bool may_have_own = known_.host != nullptr && known_.host->has_something_of(self_);
  if (may_have_own || !std::ranges::all_of(peers_.known(), has_answered)) origin_.leave_numbers(lost_jobs_max);
}

bool RestoredJobs::may_be_lost(const JobId& id) const {
  if (!last_copied_ || id.number <= *last_copied_ || id.number > origin_.last_number() + lost_numbers_max) return false;
  if (origin_.find(id) || entry_of(id) || id.task < JobId::no_task) return false;
  return lost_.size() < lost_jobs_max || lost_.contains(id);
}

void RestoredJobs::note_job(const SiteName& from, const JobRecord& told, bool was_sealed) {
  if (!is_former(told.id.store)) return;
  const auto id = present(told.id);
  const auto* ended = std::get_if<Ended>(&told.state);
  const auto* host = ended ? &ended->host : host_of(told.state);
  if (host && *host != from && entry_of(id) && witnessed_.size() < lost_jobs_max)
    witnessed_.insert({run_key(told), *host});
  if (!may_be_lost(id)) return;
  const auto [known, is_new] = lost_.try_emplace(id);
  auto& job = known->second;
  job.id = id;
  job.submitted = is_new ? told.submitted : std::min(job.submitted, told.submitted);
  // The inputs of a lost job are unknown, so results from another site must not be merged into its folder.
  if (host && !host->empty() && *host != self_) left_home_.insert(id);
  const bool is_own_word = from == self_ || (was_sealed && !told.former->is_hearsay && !left_home_.contains(id));
  if (is_new || is_own_word) {
    job.request = is_own_word ? *told.request : without_rights(*told.request);
    job.request.edit().dependencies.clear();
    job.former = FormerRun{.store = told.id.store, .epoch = {}, .is_lost = true, .is_hearsay = !is_own_word};
  } else if (left_home_.contains(id) && !job.former->is_hearsay) {
    job.request = without_rights(*job.request);
    job.former.edit().is_hearsay = true;
  }
  if (id.task == JobId::no_task && (is_new || told.array->tasks.size() < job.array->tasks.size()))
    job.array = told.array;
}

// Adds the jobs that the backup lacked to the origin. In `lost_` an array sorts before its tasks, so it is added first.
void RestoredJobs::enter_lost_jobs(Now now, Effects& out) {
  for (auto& [id, job] : std::exchange(lost_, {})) {
    const JobId array_id{.store = store_, .number = id.number};
    const auto* array = origin_.find(array_id);
    if (!may_be_lost(id) || (array && !array->record.former->is_lost)) continue;
    if (array == nullptr && id != array_id) {
      auto whole = job;
      whole.id = array_id;
      whole.state = as_split_array();
      origin_.take_lost(now, std::move(whole), out);
    }
    origin_.take_lost(now, std::move(job), out);
    out.persist.emplace_back(document_of(open_[id] = {.id = id, .over = {}}));
  }
}

}  // namespace hansa
