// Origin: names that peers have seen and this journal does not know, because it is an older copy of itself. They are
// not given out again.
#include "protocol/handoff/origin.hpp"

namespace hansa {

// No copy is this much older. A peer that makes names up can waste so many, and no more until the next restart.
constexpr std::uint64_t numbers_skipped_max = 10'000'000;
constexpr std::uint64_t epochs_skipped_max = 1'000'000;

void Origin::run_seen(Now now, const SiteName& from, const RunKey& run, Effects& out) {
  if (run.job.store != store_) return;
  skip_numbers(now, from, run.job, out);
  skip_epochs(run, out);
}

void Origin::skip_numbers(Now now, const SiteName& from, const JobId& seen, Effects& out) {
  if (seen.number <= last_number_ || seen.number > restored_number_ + numbers_skipped_max) return;
  out.events.push_back({.kind = "journal_is_older",
                        .at = now.wall,
                        .job = format_job(self_, seen),
                        .site = from,
                        .text = "this site's journal ends at job " + std::to_string(last_number_) + ", and " +
                                from.value + " knows job " + std::to_string(seen.number) +
                                ": the journal is an older copy. New jobs get higher numbers; jobs between the two are "
                                "lost here"});
  last_number_ = seen.number;
  out.persist.emplace_back(PutFact{"job_number", last_number_});
}

// A job that was submitted since this daemon began, before its peers were heard, may have the number of a forgotten
// one. An older job keeps its epochs: what runs under the next one is most likely that job itself, and is then taken
// up.
void Origin::skip_epochs(const RunKey& seen, Effects& out) {
  auto* job = seen.job.number > restored_number_ ? find_own(seen.job) : nullptr;
  if (!job || !is_pending(job->record)) return;
  if (seen.epoch <= job->record.epoch || seen.epoch.value > epochs_skipped_max) return;
  job->record.epoch = seen.epoch;
  save(*job, out);
}

}  // namespace hansa
