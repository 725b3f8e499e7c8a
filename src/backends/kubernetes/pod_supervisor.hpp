// PodSupervisor: sees to it that a run starts in its pods once, and that its end and its results are known.
//
// Problem: Kubernetes may start a pod twice, lets a deleted pod run on, and shares no file with the daemon. Idea: a pod
// does nothing by itself. Its agent fetches the run's files and reports that it is ready. When all pods of the run are,
// the daemon makes the start claim in its own run folder, naming these very agents, and only they are told to start.
// The run folder stays a mirror of the first pod's, so staging works as at any host.
//
// Invariants: (1) all of this happens in the loop's one thread, which never waits for the network; (2) the claim is on
// disk before an agent hears of it; (3) a run without a claim may lose its pods at any time, and a restart drops them;
// (4) RunEnded is told only on proof that all pods are dead (pod_run.hpp), and after the results are on disk; (5) a pod
// of this site that belongs to no run is deleted, unless another daemon of the site looks after it.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "hansa/types/architecture.hpp"
#include "src/backends/kubernetes/cluster/cluster_view.hpp"
#include "src/backends/kubernetes/failing_nodes.hpp"
#include "src/backends/kubernetes/network_policies.hpp"
#include "src/backends/kubernetes/pod_calls.hpp"
#include "src/backends/kubernetes/pod_manifest.hpp"
#include "src/backends/kubernetes/pod_run.hpp"
#include "src/backends/kubernetes/pod_server.hpp"
#include "src/backends/kubernetes/pod_steering.hpp"
#include "src/backends/kubernetes/pod_tenancy.hpp"
#include "src/backends/kubernetes/site_file.hpp"
#include "src/backends/shared/shim_backend.hpp"
#include "src/backends/shared/workspace_mirror.hpp"

namespace hansa::kubernetes {

struct Cluster {
  std::unique_ptr<ApiClient> client;
  PoolFinder finder;
  std::vector<PodPool> pools = {};  // changed only in the loop's thread
  std::vector<Reason> warnings = {};
  std::map<std::string, PodPrograms> programs = {};  // by architecture
  Fd listener = {};
  std::string daemon_address = {};
  std::string key = {};
  SiteFile site_file = {};
  bool is_new_folder = false;  // pods of an earlier state folder may live; site_file is written once they are gone

  void take_pools(FoundPools found);
  const PodPrograms& programs_of(const PodPool& pool) const {
    return programs.at(std::string(architecture_of(pool.pool)));
  }
};

LoadReported::Offer offer_of(const Cluster& cluster, const BackendSettings& settings);

// Creates the pool's smallest pod as a dry run, which the cluster checks but does not store. A full quota is no error.
ApiReply try_pod(const Cluster& cluster, const PodPool& pool, const SiteName& site,
                 const std::string& priority_class = {});

class PodSupervisor final : public ShimBackend, public WorkspaceMirror {
 public:
  PodSupervisor(BackendSettings settings, BackendAbilities abilities, RunFolders folders, Cluster cluster);
  ~PodSupervisor() override;  // the pods and their jobs keep running

  std::string machines_of(const RunKey& run) const override;
  Result<RunSteps> steps_of(const RunKey& run) override;
  std::string restless_file_of(const RunKey& run) const override;
  Status signal(const RunKey& run, const RunSignal& signal) override;
  Result<int> open_exec(const RunKey& run) override;
  Status fetch_workspace(const RunKey& run, const std::atomic<bool>& cancelled) override;

 private:
  struct KnownPod {
    RunKey run;
    std::size_t index = 0;
    std::shared_ptr<PodLink> link;
  };
  struct SeenPod {
    PodState state;
    Instant unwanted_since = end_of_time;
    Instant change_at = {};  // the earliest time to delete or patch the pod again
  };

  struct OtherDaemon {
    std::optional<bool> answers;  // whether its port accepts connections; nothing: not tried yet
    Instant try_at = {};
  };

  // pod_starts.cpp
  void on(const StartRun& command) override;
  Status prepare(const StartRun& command, const FillAttempt& attempt = {});
  int free_port() const;
  void look_at_unclaimed(const RunKey& key, PodRun& run);
  bool may_be_placed(const PodRun& run) const;
  void ask_for_pod(RunPod& pod);
  void on_created(const std::string& name, const ApiReply& reply);
  void grant(const RunKey& key, PodRun& run);
  void fail_start(const RunKey& key, const Reason& cause);

  // pod_claims.cpp
  // Swaps the run's pods for a filler pod if the claim lacks a volume. Returns the folders that the pods may fetch.
  std::vector<std::string> put_filler_first(PodRun& run, const PodPlan& plan, const PodPool& pool);
  // Returns true if the run waits for another run's filler, or was prepared anew. `run` is invalid in the second case.
  bool look_at_claim(const RunKey& key, const PodRun& run);
  std::optional<FillAttempt> next_attempt(const PodRun& run) const;
  std::optional<FillAttempt> after_filler(const PodRun& run) const;
  bool waits_for_filler(const ClaimUse& use) const;
  std::vector<ClaimedVolume> volumes_to_remove(const ClaimUse& use, std::uint64_t room_bytes) const;
  Reason with_claim_named(const RunKey& key, const Reason& why) const;

  // pod_ends.cpp
  void on(const StopRun& command) override;
  void on(const ClaimRun& command) override;
  void on(const LookForRun& command) override;
  void on(const ForgetRun& command) override;
  bool stop_stray(const RunKey& run) override;
  void pass_notice_on(const RunKey& run) override;
  void share_notice(const RunKey& key, const PodRun& run);
  void end_run(const RunKey& run, StopRequest why) override;
  void look_at_granted(const RunKey& key, PodRun& run);
  void look_for_witness(const PodRun& run, RunPod& pod);
  bool conclude(const RunKey& key, PodRun& run);
  void tell_status(const RunKey& key, const RunStatus& status);
  std::optional<RunStatus> status_on_disk(const RunKey& key) const;
  WallTime start_of(const RunKey& key) const;

  // pod_places.cpp
  void look_at_cluster();
  void follow_pools();
  Steering steering_of(const RunKey& key) const;
  bool waits_for_ended_pods(const PodRun& run, const Steering& steering) const;
  void create_pod(const RunPod& pod);
  Duration start_timeout_of(const PodRun& run) const;
  void blame_nodes(const RunKey& key, const PodRun& run);
  bool has_pods_of(const std::string& group) const;

  // earlier_pods.cpp
  bool in_charge() override { return !cluster_.is_new_folder; }
  void await_earlier_pods();
  bool may_have_other_daemon(const SeenPod& pod);

  // pod_trial.cpp
  void try_job() override;
  void ask_admission(const PodPool& pool);

  // pod_supervisor.cpp
  void site_listens() override;
  void take_up_granted_runs();
  void keep(const RunKey& key, PodRun run, const std::vector<std::string>& volumes);
  void drop(const RunKey& key);
  void learn(const std::string& name, const std::function<void(PodRun&, RunPod&)>& change);
  void keep_use(const RunKey& run, const Report& report);
  void keep_restless_file(const RunKey& key, const PodRun& run);
  void on_report(const std::string& name, const std::string& instance, const Report& report);
  void on_pods(const std::map<std::string, Json>& pods);
  void on_pod(const std::string& name, const Json& pod, bool is_gone);
  void tick();
  void look_at(const RunKey& key);
  void tend(const std::string& name, SeenPod& pod);
  void report_load();
  const PodPool* pool_called(const std::string& name) const;
  bool is_granted(const RunKey& key) const { return runs_.contains(key) && runs_.at(key).granted; }
  static Instant now() { return Instant{Duration(boottime_us())}; }

  const KubernetesSettings& own_ = settings_.own.of<KubernetesSettings>();
  const ClaimIndex claim_index_{settings_.state_folder + "/claims/" + own_.volume_claim};
  Cluster cluster_;
  std::map<RunKey, PodRun> runs_;
  std::map<std::string, KnownPod> known_;  // the pods of runs_, by name
  std::map<std::string, SeenPod> seen_;    // all pods of this site that the API server lists
  bool has_listed_pods_ = false;
  std::map<std::string, OtherDaemon> other_daemons_;  // by the address that their pods dial
  std::optional<BackendEvent> told_while_waiting_;    // the last event that await_earlier_pods() sent
  std::optional<LoadReported> load_;                  // the last load reported; nothing: the site does not listen yet
  std::atomic<bool> load_has_changed_ = true;
  ClusterLoad cluster_load_;
  FailingNodes failing_;
  std::map<std::string, std::pair<Json, RangeFacts>> admission_asked_;  // by pool: the inputs of its last dry run
  Instant ask_load_at_{};
  Fd timer_;

  mutable std::mutex mutex_;  // guards these three, which other threads read
  std::map<RunKey, RunSteps> steps_;
  std::map<RunKey, std::string> restless_files_;
  std::map<RunKey, std::shared_ptr<PodLink>> first_links_;

  PodServer server_{std::move(cluster_.listener), cluster_.key, cluster_.programs};
  PodCalls calls_{*cluster_.client, settings_.site, cluster_.programs, loop_};
  NetworkPolicies policies_{*cluster_.client, calls_, settings_.site, own_.network_policies_enforced};
  std::unique_ptr<ClusterView> view_;
};

}  // namespace hansa::kubernetes
