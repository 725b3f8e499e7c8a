// RestoredJobs: finds out whether the jobs of a restored journal have run since it was copied.
//
// Problem: a job that is pending in a copy may have run in the original's later life, at any site, and would run twice.
// Idea: what ran left traces. A host has the run on record, two members have a copy of the job's record, and this
// site's backend has the run's folder. So each job waits until every member and the backend have answered. If nobody
// knows a run of it, it is placed. If it ran, it ends as that run did. A trace does not last for ever: a job whose
// journal was copied longer ago than members remember is left to its user.
//
// A job whose run is alive, or still has results, is reattached to that run: it "follows" it (restored_runs.cpp). Jobs
// that are newer than the copy are recreated from members' reports (restored_lost_jobs.cpp).
//
// A journal may also be an older copy without anybody having said so, as after the machine went back to a snapshot.
// suspect() then does the same for the jobs that were pending in it.
//
// Invariants: (1) a job is placed only after all members have answered in full, and none has a trace of it; (2) what is
// not decided yet is on disk. Contract: docs/contributors/protocol/04-handoff.md, "A restored site".
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/copies/restored_state.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

// Lookups into other parts of the site. With the defaults, no restored job is reattached to its run.
struct KnownOfRuns {
  const Host* host = nullptr;
  std::function<std::optional<StoreId>(const SiteName&)> store_of = [](const SiteName&) { return std::nullopt; };
  // Whether this site's own records or signature show that it awarded the run to that host.
  std::function<bool(const RunKey&, const SiteName&)> was_awarded = [](const RunKey&, const SiteName&) {
    return false;
  };
  // The record inside a copy that this site has sealed.
  std::function<std::optional<JobRecord>(const JobRecord&)> unseal = [](const JobRecord&) { return std::nullopt; };
};

class RestoredJobs {
 public:
  // `remembered_here`: how long the backend and the holders keep records of ended jobs. References must outlive this.
  RestoredJobs(SiteName self, const StoreId& store, const PeerDirectory& peers, Origin& origin,
               Duration remembered_here, KnownOfRuns known = {})
      : self_(std::move(self)),
        store_(store),
        peers_(peers),
        origin_(origin),
        remembered_here_(remembered_here),
        known_(std::move(known)) {}

  // Call it after Origin is restored.
  void restore(const std::map<std::string, std::string>& documents);
  // Checks the pending jobs as after a restore. Call it when peers show that this journal is outdated.
  void suspect(Effects& out);

  bool is_checking() const { return !former_.empty(); }
  // The store that the journal had when it was copied; zero when this is no copy, or all is decided.
  StoreId copied_from() const;

  // Whether a restored job may still be reattached to this run. If so, its host must not be told to drop the run.
  bool is_undecided(const RunKey& run) const;
  // Call it before a submission. It skips job numbers, so that no new job gets one that members may still report.
  void leave_numbers();

  // --- The members whose answers are awaited.
  void greeted(const SiteName& site);
  // Stops waiting for a site that an operator has declared dead.
  void excuse(const SiteName& site, Effects& out);

  // --- Answers of members and of the backend.
  void step(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  // `runs` are all runs that the backend has and the journal does not.
  void strays_stopped(const std::vector<RunKey>& runs, Effects& out);
  void step(const RunFound& event);

  void job_changed(const JobId& id, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return is_checking() ? std::optional(next_) : std::nullopt; }

 private:
  // The progress of one member's report on this site's old jobs. It is not stored, so a restart asks again.
  struct Answer {
    std::size_t stores = 0;  // for how many of the former stores it has answered in full
    bool whole = false;
    bool remembers = false;  // the member would still have a record of any run since the copy
    Instant ask_again{};
  };
  // The latest evidence that a job has run since the journal was copied.
  struct Trace {
    enum class Source : std::uint8_t { copy, alive, over, final };
    Epoch epoch;
    Source source = Source::copy;
    SiteName host;
    Shared<Outcome> outcome;
  };

  struct ToldRun : CustodyRun {
    SiteName host;
  };

  // restored_runs.cpp
  JobId present(const JobId& job) const { return {.store = store_, .number = job.number, .task = job.task}; }
  bool is_former(const StoreId& store) const;
  void note_run(const SiteName& from, const CustodyRun& told, Effects& out);
  void note_own_runs(Effects& out);
  void follow_runs(Now now, Effects& out);
  bool is_followed(const ToldRun& told, const JobRecord& job) const;
  bool is_credible(const ToldRun& told, const JobRecord& job) const;
  void ask_for_state(const JobRecord& job, Effects& out) const;
  void leave_run(const JobId& id, Effects& out);
  // restored_lost_jobs.cpp
  bool may_be_lost(const JobId& id) const;
  void note_job(const SiteName& from, const JobRecord& told, bool was_sealed = false);
  void enter_lost_jobs(Now now, Effects& out);

  void ask(const SiteName& site, const RunKey& after_run, const JobId& after_copy, Effects& out) const;
  void ask_members(Now now, Effects& out);
  void look_for_strays(Effects& out);
  const RestoredJob* entry_of(const JobId& job) const;
  void learn(JobId job, Trace trace);
  void learn(const SiteName& from, const CustodyRun& told);
  void learn(const JobRecord& copy);
  bool have_all_answered() const;
  bool was_replaced_since(Now now, const std::vector<StoreUse>& uses) const;
  bool is_remembered(Now now, Duration kept_for) const;
  void decide(Now now, Effects& out);
  // Adds to `busy` the hosts at which a run of the job is still alive. They are asked again until the run is over.
  void decide(Now now, const RestoredJob& job, std::set<SiteName>& busy, Effects& out);
  bool do_all_remember(Now now) const;
  // Ends the job with the outcome in `trace`. Returns false if the job is to run again instead, as its user asked.
  bool end(Now now, const JobId& job, const Trace& trace, Effects& out);
  void forget_former_stores(Effects& out);

  SiteName self_;
  StoreId store_;
  const PeerDirectory& peers_;
  Origin& origin_;
  Duration remembered_here_;
  KnownOfRuns known_;

  std::vector<FormerStore> former_;
  std::map<JobId, RestoredJob> open_;
  std::map<JobId, Trace> traces_;
  std::map<JobId, ToldRun> runs_;                    // for each job, the last run that a host reports
  std::set<std::pair<RunKey, SiteName>> witnessed_;  // runs whose host another member confirms
  std::map<JobId, JobRecord> lost_;                  // jobs that members report and the copy lacks, to be recreated
  std::set<JobId> left_home_;                        // those of them that were placed at another site
  std::optional<std::uint64_t> last_copied_;         // the copy's last job number, until all newer jobs are recreated
  std::optional<Instant> follows_at_;                // when jobs are reattached to runs, even if members are silent
  bool has_decided_ = false;
  std::map<SiteName, Answer> answers_;
  std::vector<RunKey> strays_;
  std::set<RunKey> looked_for_;
  bool backend_answered_ = false;
  std::uint64_t newest_ = 0;  // the highest job number that a member knows
  Instant next_{};
};

}  // namespace hansa
