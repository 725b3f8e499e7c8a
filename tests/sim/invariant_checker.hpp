// InvariantChecker: whether a simulated federation keeps its promises. It knows nothing of how the promises are kept.
//
// It sees what users are told, what becomes durable, which messages leave, and what really runs on the machines; never
// a daemon's memory. Promises (docs/contributors/protocol/04-handoff.md, "Invariants"): one executor, one start a run;
// nothing acknowledged is lost; final is final; no message before the record that it rests on; no unit given twice.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/invariant.hpp"
#include "protocol/centre/passage.hpp"
#include "protocol/effects.hpp"
#include "src/simulator/engine/timeline.hpp"

namespace hansa::sim {

class InvariantChecker {
 public:
  // --- What users did, and were told.
  void acknowledged(const std::string& key, const JobId& id, const ArraySpec& array);
  void reran_by_hand(const JobId& job) {
    reran_.insert(job);
    reran_first_names_.insert(first_name(job));
  }

  // --- What happened to sites.
  void crashed(const SiteName& site) { ++crashes_[site]; }
  void disk_lost(const SiteName& site, const StoreId& old);
  // The site lost its disk, and was restored from a backup of this or of an earlier store. A job that ran before may
  // not run again under its new name.
  void restored(const SiteName& site, const StoreId& lost, const StoreId& backup, const std::vector<JobRecord>& jobs);
  // An older copy of this store was put back: what was promised of its jobs is void, and their numbers begin anew.
  void put_back(const StoreId& store);

  // --- What is on disk, what is said, what runs.
  void durable(const SiteName& site, const StoreRecord& record);
  void leaves(const SiteName& from, const Send& send);
  void started(const SiteName& at, const StartRun& command, const std::vector<Pool>& pools);
  void ended(const SiteName& at, const RunKey& run);
  // Of centres (invariant_checker_centres.cpp).
  void passed(const SiteName& centre, const RunKey& run, const Passage& passage);
  void leaves_centre(const SiteName& centre, const Send& send);
  // A site failed an invariant of its own.
  void failed(const SiteName& at, const InvariantFailed& failure) {
    broken(at.value + " failed an invariant: " + failure.what() + " (" + failure.where + ")");
  }
  void broken(std::string text) {
    if (!violation_) violation_ = std::move(text);
  }

  // The first broken promise.
  const std::optional<std::string>& violation() const { return violation_; }
  // Jobs that somebody was promised an end of and that have none.
  std::vector<JobId> unfinished() const;
  std::size_t promised() const { return promised_.size(); }
  // How often something rare and interesting came up, by name.
  const std::map<std::string, std::uint64_t>& seen() const { return seen_; }

 private:
  using At = std::pair<SiteName, RunKey>;
  // What was ever durable of a run at its host.
  struct RunFacts {
    RunState last = RunState::accepted;
    std::set<RunState> states;
    std::optional<std::uint64_t> crashes_before_drop;  // of its host; set while the record is dropped
  };
  struct PassageFacts {
    SiteName host;
    bool was_accepted = false;
  };
  struct JobFacts {
    Epoch epoch;
    std::optional<JobRecord> final;
    JobRecord last;
  };

  void saw(const std::string& what) { ++seen_[what]; }

  void put(const SiteName& site, const PutJob& put);
  void put(const SiteName& site, const PutRun& put);
  void check_spared(const SiteName& site, const RunRecord& run);
  void drop(const DropJob& drop);
  void drop(const SiteName& site, const DropRun& drop);

  void check(const SiteName& from, const SiteName& to, const Award& message);
  void check(const SiteName& from, const SiteName& to, const Accepted& message);
  void check(const SiteName& from, const SiteName& to, const Confirm& message);
  void check(const SiteName& from, const SiteName& to, const Progress& message);
  void check(const SiteName& from, const SiteName& to, const Finished& message);
  void check(const SiteName& from, const SiteName& to, const Return& message);
  void check(const SiteName& from, const SiteName& to, const Revoked& message);
  void check(const SiteName& from, const SiteName& to, const Refused& message);
  void check(const SiteName& from, const SiteName& to, const Revoke& message);
  void check(const SiteName& from, const SiteName& to, const FinishedAck& message);
  void check(const SiteName& from, const SiteName& to, const ReturnAck& message);
  void check(const SiteName&, const SiteName&, const auto&) {}

  // As the job was called when it was submitted, however often its site was restored.
  JobId first_name(JobId job) const;
  void check_first_name(const StartRun& command, const std::string& name);
  // The site, and each site to which the run was passed on from there.
  std::vector<SiteName> way_from(const SiteName& site, const RunKey& run) const;
  // The way that leads through this site from one to which the origin has delegated the run; empty if there is none.
  std::vector<SiteName> delegated_way(const RunKey& run, const SiteName& site) const;
  bool has(const SiteName& site, const RunKey& run, RunState state) const;
  void over(const SiteName& at, const RunKey& run, const char* said);
  bool is_current(const JobId& job, const Epoch& epoch, const SiteName& host) const;
  void check_units(const SiteName& at, const StartRun& command, const std::vector<Pool>& pools);

  std::optional<std::string> violation_;
  std::map<std::string, JobId> keys_;
  std::set<JobId> promised_;
  std::set<JobId> reran_;
  std::map<SiteName, std::uint64_t> crashes_;
  std::set<StoreId> lost_stores_;
  std::set<JobId> blurred_;  // ran at a host that then lost its disk: nobody can know how often
  std::map<std::pair<StoreId, std::uint64_t>, StoreId> first_stores_;  // of restored jobs, by their store and number
  std::map<JobId, std::uint32_t> starts_of_first_name_;
  std::set<JobId> reran_first_names_;
  std::set<JobId> lost_at_guests_;  // ran at another site that then lost its disk
  std::map<JobId, JobFacts> jobs_;
  std::map<At, RunFacts> runs_;
  std::map<At, PassageFacts> passages_;
  std::set<std::pair<RunKey, SiteName>> awarded_;
  std::set<std::pair<RunKey, SiteName>> delegated_;
  std::set<RunKey> wished_;      // a wish or a duty for this epoch was durable
  std::set<At> over_;            // the host said that it does not run there
  std::set<At> confirmed_anew_;  // since the host last lost its disk
  std::map<RunKey, std::uint32_t> starts_;
  std::map<JobId, std::uint32_t> starts_of_job_;
  std::map<JobId, std::set<At>> alive_;
  std::map<At, Allocation> allocations_;
  std::map<std::string, std::uint64_t> seen_;
};

}  // namespace hansa::sim
