// Port: what runs jobs at a site. Starts, stops, reports and finds again; decides nothing.
//
// Threading: commands come from one thread (the backend actor's) and may block; events go to the handler from any
// thread. Ordering: commands for one run are carried out in the order given. Idempotence: a command that comes again
// (after a restart nobody knows whether it was carried out) has the effect of one; its event is sent again.
// Failure: a command that can't be carried out ends in an event that says so, never in silence.
//
// The start claim: before a run starts, its wrapper creates the run's marker exclusively; claim() tries the same for
// the host. Whoever made it decides: a start that comes second ends at once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "hansa/types/card_state.hpp"
#include "hansa/types/guest_network.hpp"
#include "hansa/types/guests/denial.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/pool_limit.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/run_steps.hpp"
#include "hansa/types/time.hpp"
#include "messages/run_files.hpp"

namespace hansa {

// --- Commands -------------------------------------------------------------------------------------------------------

// Whether only a batch system's own srun can start the job's steps.
inline bool needs_cluster(const ResourceRequest& request, std::size_t nodes) {
  return nodes > 1 || std::find(request.labels.begin(), request.labels.end(), "pmi") != request.labels.end();
}

inline std::string account_holder(const SiteName& origin, const std::string& user) {
  return party_of(user) + "@" + origin.value;
}

struct StartRun {
  RunKey run;
  std::string job_name;  // "wujiang-1042", what the job sees as HANSA_JOB_ID
  SiteName origin;
  Shared<JobRequest> request;
  EncodedPayload payload;  // attached by the shell
  Allocation allocation;
  bool under_lease = false;
  Instant lease_until = end_of_time;  // the run must be dead by then
  std::string account;                // the local user it belongs to; empty: the backend's own choice
  bool may_grow = false;              // a batch system may give it more nodes than these, as many as its request wants
  GuestNetwork network = GuestNetwork::host;
  GuestRights rights{};
  std::vector<StagedVolume> volumes{};  // attached by the shell
  Loan loan{};
  Shared<Agreement> agreement{};  // only kept, for SparedRun

  // Its user has no account at this site.
  bool is_foreign_at(const SiteName& site) const { return origin != site || is_platform_user(request->user); }
  // A job that another site submitted for a user of this one is a guest too.
  bool is_guest_at(const SiteName& site) const { return is_foreign_at(site) || request->home->family_only; }
  bool operator==(const StartRun&) const = default;
};
enum class StopReason : std::uint8_t { cancelled, lease_out, returned, reclaimed };
// TERM, grace, KILL; answered by RunEnded once nothing of it is alive. A run not started is claimed instead: answered
// by ClaimDecided{won}, then by a RunEnded in which no time elapsed.
struct StopRun {
  RunKey run;
  StopReason reason = StopReason::cancelled;
  // reclaimed: the run has so long from when it first hears of it, and ends as preempted. A repeat does not move that
  // deadline; a stop for another reason may come sooner.
  Duration notice{0};

  bool operator==(const StopRun&) const = default;
};
// Answered by ClaimDecided.
struct ClaimRun {
  RunKey run;

  bool operator==(const ClaimRun&) const = default;
};
// What became of this run? Answered by RunFound. Asked of every run on record after a restart.
struct LookForRun {
  RunKey run;

  bool operator==(const LookForRun&) const = default;
};
struct ExtendLease {
  RunKey run;
  Instant lease_until;

  bool operator==(const ExtendLease&) const = default;
};
// Its record is gone: its folder, outputs and logs may go.
struct ForgetRun {
  RunKey run;
  bool only_note = false;  // it is settled, and no later daemon is to spare it. Only if the backend spares_runs

  bool operator==(const ForgetRun&) const = default;
};
// Stops every run whose key is not in `known`: those of a store that was lost. Answered by StrayRunsStopped.
struct StopStrayRuns {
  std::vector<RunKey> known;
  bool spares = false;  // those that have started are left alone, if the backend spares_runs

  bool operator==(const StopStrayRuns&) const = default;
};

using BackendCommand = std::variant<StartRun, StopRun, ClaimRun, LookForRun, ExtendLease, ForgetRun, StopStrayRuns>;

// --- Events ---------------------------------------------------------------------------------------------------------

// The wrapper holds the claim and the job runs.
struct RunStarted {
  RunKey run;
  WallTime at;

  bool operator==(const RunStarted&) const = default;
};
// It did not start and never will (the claim is taken, or the machine refused).
struct StartFailed {
  RunKey run;
  bool claim_lost = false;
  Reason why;
  std::string where = {};  // as in Outcome, if a batch system had chosen its nodes

  bool operator==(const StartFailed&) const = default;
};
// It ran and is over; nothing of it is alive. Told again, with outcome.missing, when the results that did not come home
// had to be deleted to make room.
struct RunEnded {
  RunKey run;
  Outcome outcome;        // without outputs, which are collected afterwards
  bool by_lease = false;  // its wrapper ended it because its lease ran out

  bool operator==(const RunEnded&) const = default;
};
// Nothing of the job is alive, so another run may have its units. RunEnded follows when its results have been copied.
// A backend need not tell this.
struct UnitsFreed {
  RunKey run;

  bool operator==(const UnitsFreed&) const = default;
};
struct ClaimDecided {
  RunKey run;
  bool won = false;  // true: it never starts; false: it has started

  bool operator==(const ClaimDecided&) const = default;
};
enum class FoundState : std::uint8_t { never_started, claimed, running, ended };
struct RunFound {
  RunKey run;
  FoundState state = FoundState::never_started;
  Outcome outcome;        // when ended
  bool by_lease = false;  // when ended: its lease ran out
  WallTime started;       // when running

  bool operator==(const RunFound&) const = default;
};
// A stray whose wrapper holds the start claim, as it was noted beside the run before its start.
struct SparedRun {
  RunKey run;
  SiteName origin;
  Shared<JobRequest> request;
  Allocation allocation;
  Shared<Agreement> agreement;
  EncodedPayload payload;  // without the environment
  WallTime started{};
  WallTime ended{};

  HANSA_FIELDS(run, origin, request, allocation, agreement, payload)
  bool operator==(const SparedRun&) const = default;
};
// Another daemon of this site is in charge of the runs. No command is carried out until that one has gone.
struct FencedOut {
  bool was_replaced = false;  // this daemon had them, and never gets them back

  bool operator==(const FencedOut&) const = default;
};
struct StrayRunsStopped {
  std::vector<RunKey> stopped;
  std::vector<SparedRun> spared = {};

  bool operator==(const StrayRunsStopped&) const = default;
};

// The pools that a batch system closes to some accounts. An account that is not named may try all.
struct PoolAccess {
  using Closed = std::map<std::string, Reason>;  // by pool
  static constexpr const char* any_guest = "*";  // stands for the other sites that have no entry

  // By origin and account: that of a local person, else StartRun::account.
  std::map<std::pair<std::string, std::string>, Closed> closed;
  // While all accounts for organisations are in use: who has one, as account_holder() names them.
  std::optional<std::set<std::string>> account_holders = {};

  bool operator==(const PoolAccess&) const = default;
};

// What a batch system says of its nodes and its queue, whenever that changed. A backend without a queue of its own only
// tells which accelerators take no jobs.
struct LoadReported {
  // Who is on which nodes: runs of ours, and under keys of no store whatever else takes units there (jobs of the batch
  // system's own users; nodes that are down or drained). Nodes are counted as in the pool.
  struct Use {
    RunKey run;
    bool foreign = false;
    Allocation allocation;
    Instant end = end_of_time;
    std::string reservation = {};  // its name, if it is one
    bool is_down = false;          // the node takes no job
    bool is_off_limits = false;    // the node lies outside the reservation in which this site's jobs run

    bool is_job() const { return !is_down && !is_off_limits && reservation.empty(); }
    bool operator==(const Use&) const = default;
  };
  // A run of ours that waits in the batch system's line.
  struct Wait {
    RunKey run;
    Instant start = end_of_time;  // as the batch system expects it; end_of_time: it does not say
    std::string reason = {};      // in its words: "Priority"

    bool operator==(const Wait&) const = default;
  };
  struct Outlook {
    std::string pool;
    std::uint32_t nodes_usable = 0;
    bool others_wait = false;  // in the batch system's line, without us
    // When one unit, a quarter of the pool and the whole pool would start, says the batch system.
    Instant small{}, middle{}, large{};
    std::string closed = {};  // why no node of it takes jobs now, in the batch system's words; empty: some do
    std::vector<PoolLimit> limits = {};
    std::vector<PoolCeiling> ceilings = {};  // only for reasons: `limits` and the uses tell the planner the same

    bool operator==(const Outlook&) const = default;
  };
  // Nodes that others have reserved from a later time on.
  struct Reserved {
    Instant from;
    Use use;

    bool operator==(const Reserved&) const = default;
  };
  // A job of the batch system's own users that waits for resources, where only Hansa can make lent runs leave.
  struct OwnerWaits {
    RunKey key;  // of no store
    std::string pool;
    Shape shape;
    std::vector<std::uint32_t> nodes = {};  // that it may use; empty: all

    bool operator==(const OwnerWaits&) const = default;
  };
  // What takes the place of BackendAbilities' pools and labels. The rest of the report is about these pools.
  struct Offer {
    std::vector<Pool> pools;
    std::vector<std::string> labels;

    bool operator==(const Offer&) const = default;
  };
  struct Node {
    std::string name;         // empty: not known
    std::string closed = {};  // why it takes no jobs, in the batch system's words

    bool operator==(const Node&) const = default;
  };
  std::string problem;    // not empty: it does not answer; what was known of it stands
  bool given_up = false;  // … and has not for so long that who waits here should go elsewhere
  std::vector<Use> uses;
  std::vector<Wait> waits;
  std::vector<Outlook> pools;
  std::vector<Reserved> reserved_later;
  std::map<RunKey, std::string> troubles = {};  // of runs that have started: what a person should know
  PoolAccess access = {};
  std::optional<Offer> offer = {};                      // nothing: its pools never change
  std::vector<Reason> warnings = {};                    // for the operator
  std::vector<OwnerWaits> owners_wait = {};             // in the batch system's order
  std::map<std::string, std::vector<Node>> nodes = {};  // by pool and number

  bool operator==(const LoadReported&) const = default;
};

// What the site's trial job has shown (Backend::start_trials).
struct JobTried {
  Reason verdict;  // trial_running, trial_failed or trial_incomplete; empty: it passed

  bool operator==(const JobTried&) const = default;
};

using BackendEvent = std::variant<RunStarted, StartFailed, RunEnded, ClaimDecided, RunFound, StrayRunsStopped,
                                  LoadReported, JobTried, FencedOut, UnitsFreed>;

class BackendHandler {
 public:
  virtual ~BackendHandler() = default;
  virtual void on_event(BackendEvent event) = 0;
};

// How far a sandbox with a network of its own gets on one machine.
enum class WayOut : std::uint8_t { none, local_networks, internet };

// What a backend can do; the brain asks before it bids.
struct BackendAbilities {
  bool holds_leases = false;            // a run's own wrapper ends it at its deadline, daemon up or down
  std::uint32_t lease_nodes_max = ~0u;  // … of a run of so many nodes at most
  bool has_own_queue = false;           // the planner only estimates
  std::vector<Pool> pools;              // as the batch system has them; empty: as the configuration says
  std::vector<std::string> labels;      // what it says of its nodes beside what the configuration says
  std::string limits;  // how resource limits are enforced here, said at start: "cgroup v2: memory, cpu, pids"
  std::vector<GuestNetwork> networks = {};  // that it can give to guests, beside the host's
  std::vector<Reason> not_enforced = {};    // of the isolation of jobs
  // No folder that a job brings is mounted over any of these, or within the first (mount_path.hpp).
  std::vector<std::string> site_folders = {};
  std::vector<std::string> shared_folders = {};
  bool isolates_guests = false;  // see isolates_label
  bool bounds_guests = false;    // see memory_by_share_label
  std::vector<GuestDenial> denials = {};
  bool pools_come_and_go = false;                   // Backend::abilities() has those of the moment, for any thread
  GuestNetwork usual_network = GuestNetwork::host;  // of guests for which policy names none
  bool guards_cluster = false;                      // a guest that needs_cluster() must have the right to it
  bool filters_calls = false;                       // of guests, who then make no containers
  std::string reserves_for =
      {};                    // the accounts that a reservation of Slurm must admit; empty: there are no reservations
  bool spares_runs = false;  // they outlive the daemon's machine, and a former daemon is fenced
  std::vector<std::string> organisation_accounts = {};  // each is given to one organisation at a time
  bool runs_guest_commands = false;                     // see Backend::run_as_guest
  WayOut way_out = WayOut::internet;       // of those commands, which run on the daemon's machine; the daemon sets it
  std::vector<std::string> programs = {};  // that a trial guest found in its PATH
  bool takes_layers = false;     // a guest's folder may lack the files that it shares with other runs (LayerRecord)
  std::string mpi_default = {};  // Slurm's MpiDefault; empty: a plain srun gives no MPI ranks

  bool gives_account_to(const std::string& user, const GuestRights& rights) const {
    return !organisation_accounts.empty() && is_platform_user(user) && !rights.has_own_account;
  }
  bool offers(GuestNetwork network) const {
    return network == GuestNetwork::host || std::find(networks.begin(), networks.end(), network) != networks.end();
  }
  bool operator==(const BackendAbilities&) const = default;
};

struct GuestCommand;

class Backend {
 public:
  virtual ~Backend() = default;

  virtual BackendAbilities abilities() const = 0;
  // The operator's [[pool]] tables after a reload, for a backend that can follow them (LoadReported::offer).
  virtual void declare_pools(const std::vector<Pool>& /*declared*/) {}
  virtual void perform(const BackendCommand& command) = 0;
  // Tries whether a job can run: now, again until one passes, and after a start has failed. Tells trial_running before
  // it returns, then each new verdict. A trial causes no other event.
  virtual void start_trials() {}
  // Deletes folders of ended runs that nobody needs, until `bytes` more fit on their disk. Any thread; returns at once.
  // `done` is called from any thread, also if they still don't fit, but not once the backend stops.
  virtual void make_room(std::uint64_t /*bytes*/, const std::function<void()>& done) { done(); }

  // The run's folder with its files, where inputs are laid out before a start and outputs are found afterwards; made
  // when it does not exist. Empty for a backend that lays files out itself.
  virtual Result<std::string> folder_of(const RunKey& run) = 0;
  // What a run that has ended left in its temporary home. There may be no such folder, or a link in its place.
  virtual std::string home_of(const RunKey&) const { return {}; }
  // Where the run's output streams are written.
  virtual std::string stdout_file(const RunKey& run) const = 0;
  virtual std::string stderr_file(const RunKey& run) const = 0;
  // The host names of a running job's machines, as a list of Slurm: "node[3-4]". Empty: not known. Any thread.
  virtual std::string machines_of(const RunKey&) const { return {}; }
  // Of a run that runs, also its steps that have ended. Any thread; both may wait some seconds for a batch system.
  virtual Result<RunSteps> steps_of(const RunKey&) { return RunSteps{}; }
  // What a running job has used so far. Any thread; may wait for a disk.
  virtual RunUse use_of(const RunKey&) const { return {}; }
  // Of an ended run that had no chance to finish what it was writing; else unknown. Any thread; may wait for a disk.
  virtual WallTime killed_at(const RunKey&) const { return {}; }
  // Of a run whose checkpoint folder the site has only as a copy: the file in that folder whose changes hold up the
  // next copy. Empty if there is none. Any thread; may wait for a disk.
  virtual std::string restless_file_of(const RunKey&) const { return {}; }
  // The accelerators that the site can look at now. Any thread; returns at once.
  virtual std::vector<CardState> cards() const { return {}; }
  // When software was last installed on a node of the pool, as far as ended runs have shown. Any thread.
  virtual WallTime software_changed(const std::string& /*pool*/) const { return {}; }
  virtual Status signal(const RunKey&, const RunSignal&) { return refusal(ReasonCode::signals_unavailable); }
  // Runs a program on the daemon's machine in a guest's sandbox, outside the pools. Any thread; waits for its end.
  // The error of a program that fails holds the end of its output.
  virtual Status run_as_guest(const GuestCommand&) { return refusal(ReasonCode::nothing_runs_here); }
  // Starts an exec in a running job, for one stream. The caller owns the socket that leads there. Any thread; may wait.
  virtual Result<int> open_exec(const RunKey&) { return refusal(ReasonCode::reach_not_allowed); }
};

}  // namespace hansa
