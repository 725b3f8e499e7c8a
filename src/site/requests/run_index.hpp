// Who has to do with which run, for everybody who serves files and logs: a small copy of what the records say.
//
// Fed with every record on its way to the store, in the order of the brain; read from any thread. It answers staging's
// questions (may this site read that?) and the gateway's (whose job is it, and where does it run?).
#pragma once

#include <absl/container/btree_map.h>
#include <absl/container/btree_set.h>

#include <algorithm>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "hansa/ports/store.hpp"
#include "src/backends/shared/disk/disk_rules.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa {

class RunIndex final : public staging::StagingDirectory {
 public:
  RunIndex(SiteName self, const Store& store) : self_(std::move(self)), store_(store) {}

  void load(const StoredState& stored);
  void note(const std::vector<StoreRecord>& records);

  struct Placed {
    Shared<JobRequest> request;
    Epoch epoch;
    SiteName host;          // empty: nowhere
    bool accepted = false;  // the host has it on record: it can be asked about the run
    bool ended = false;
    bool has_outputs = false;
    SiteName files_at{};        // the host that has the folder of this epoch's run, also between two runs; empty: none
    Shared<Outcome> outcome{};  // only of a job that has ended and hands files on, once those are home
  };
  std::optional<Placed> find(const JobId& job) const;
  // A job whose last run is of a former store has its files under that store. Either id finds it.
  std::optional<JobId> resolve(const JobName& name) const;
  // The next task of the same array that has results, or may get some.
  std::optional<JobName> next_task_with_results(JobName after) const;
  // As the journal calls the job.
  JobId present_id(const JobId& job) const;
  bool is_own(const JobId& job) const;
  // Of a run at this host; empty when there is none.
  SiteName origin_of(const RunKey& run) const;
  // Every job and run on record, for cleaning up after a restart.
  std::vector<JobId> jobs() const;
  std::vector<RunKey> runs() const;
  // Of this origin's jobs that have not ended.
  std::vector<Shared<JobRequest>> requests_with_volumes() const;

  struct ServiceArray {
    JobId id;
    Shared<JobRequest> request;
    std::uint32_t replicas = 0;
  };
  // Those that have not ended, the oldest first.
  std::vector<ServiceArray> service_arrays() const;
  // The replicas that have not ended, and whose array is not among those.
  std::map<JobId, Shared<JobRequest>> stray_replicas() const;
  // `changed` is called at each new record of a service's array or replica. Set it before the first note().
  void watch_services(std::function<void()> changed) { service_changed_ = std::move(changed); }

  std::optional<EncodedPayload> payload_of(const JobId& job) override;
  bool is_host(const SiteName& site, const RunKey& run) override;
  bool is_origin(const SiteName& site, const RunKey& run) override;
  staging::RunLife life_of(const RunKey& run) override;
  bool collects_anew(const RunKey& run) override;
  std::optional<staging::ChunkOwner> owner_of(const JobId& job) override;
  std::string user_of(const RunKey& run) override;
  ShareHolder holder_of_run(const RunKey& run) override;
  SiteName owner_name_of(const RunKey& run, const SiteName& peer) override;
  bool has_ended(const JobId& job) override;
  std::optional<staging::ChunkOwner> party_of_run(const RunKey& run) override;
  // What the files of a run at this host are still needed for.
  FilesNeed files_need(const RunKey& run) const;
  bool has_waiting_runs() const;

 private:
  // As JobId, RunKey and Placed and as short as can be: there are as many as jobs.
  struct ShortJob {
    std::uint64_t number = 0;
    std::int32_t task = JobId::no_task;
    std::uint32_t store = 0;  // its place among those that are known
    auto operator<=>(const ShortJob&) const = default;
  };
  using ShortRun = std::pair<ShortJob, std::uint64_t>;  // with the epoch
  using SiteNumber = std::uint32_t;                     // its place in sites_
  struct Entry {
    Shared<JobRequest> request;
    Epoch epoch;
    SiteNumber host = 0;
    bool accepted = false;
    bool ended = false;
    bool has_outputs = false;
    bool has_left_host = false;  // `host` is that of the run before
    Shared<Outcome> outcome{};
  };
  struct RunHere {
    SiteNumber origin = 0;
    SiteNumber owner = 0;         // its name_of_owner()
    std::uint32_t user_hash = 0;  // of its party
    std::uint32_t person_hash = 0;
    staging::RunLife life = staging::RunLife::alive;
    FilesNeed files_need = FilesNeed::run;
    bool is_of_organisation = false;
    bool collects_anew = false;
  };
  SiteName self_;
  const Store& store_;
  mutable std::mutex mutex_;
  StoreId own_store_;
  std::vector<SiteName> sites_{SiteName{}};  // each name once, after the empty one
  std::map<SiteName, SiteNumber> site_numbers_;
  std::vector<StoreId> stores_;
  absl::btree_map<ShortJob, Entry> jobs_;
  absl::btree_map<ShortRun, RunHere> runs_;
  absl::btree_set<ShortRun> waiting_runs_;
  std::map<JobId, ServiceArray> service_arrays_;
  std::map<JobId, Shared<JobRequest>> replicas_;
  std::function<void()> service_changed_ = [] {};
  std::map<JobId, FormerRun> former_;  // by the present id
  // Of lost origins: those adopted here, whose results are brought here, and to whom what is here is entrusted.
  struct Adopted {
    SiteName origin;
    Entry entry;
  };
  std::map<JobId, Adopted> adopted_;
  std::map<JobName, JobId> adopted_names_;
  std::set<SiteName> adopted_origins_;
  std::set<std::pair<SiteName, SiteName>> entrusted_;  // origin, custodian

  SiteNumber number_of(const SiteName& site);
  ShortJob known(const JobId& job);                          // its store is remembered
  std::optional<ShortJob> short_of(const JobId& job) const;  // nothing when its store was never heard of
  const Entry* entry_of(const JobId& job) const;
  const FormerRun* former_named(const JobId& job) const;
  JobId in_own_store(const JobId& job) const { return {own_store_, job.number, job.task}; }
  const RunHere* run_of(const RunKey& run) const;
  void put(const JobRecord& record);
  void put_of_service(const JobRecord& record);
  void put(const RunRecord& record);
  void put(const JobCopy& copy);
  void drop_copy(const JobId& job);
  void put_fact(const std::string& name);
  Entry entry_for(const JobRecord& record);
};

}  // namespace hansa
