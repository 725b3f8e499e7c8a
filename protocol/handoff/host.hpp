// Host: what may run here.
//
// A run comes with an award under a live bid and is on disk before the host says Accepted; it starts only after the
// origin's Confirm. If messages are lost both sides repeat themselves; if this host dies, it takes its records up again
// and asks its backend what became of each before it answers for it.
//
// Invariants: (1) nothing starts that is not confirmed and on disk; (2) Refused, Revoked, Return and Finished all mean:
// from now on this epoch does not run here, and none leaves before that is true: bid dead, record on disk, run stopped;
// (3) a bid dies at its first use; (4) at most one epoch of a job is alive here: a higher one waits until the lower is
// stopped; (5) an answer under a grant number counts only if this daemon sent that number.
// host_invariants.cpp, and the steps themselves, check them before a record is persisted.
// Contract: docs/contributors/protocol/04-handoff.md, "The host's side of one run".
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/records.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/bidder.hpp"
#include "protocol/handoff/by_id.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/handoff/uptime.hpp"

namespace hansa {

struct HostOptions {
  // How often Accepted, Finished and Return are repeated until they are answered.
  Backoff resend;
  // Leases are renewed this many times in their length.
  std::uint32_t renewals_per_lease = 8;
  // What ending a run may take: a run whose lease ends sooner than this does not start.
  Duration stop_time = std::chrono::seconds(30);
  // How long an acknowledged run, its log and its outputs can be asked for.
  Duration retention = std::chrono::hours(24);
  Duration outputs_kept{0};  // counts where it is longer, while the origin has not fetched the outputs
};

class Host {
 public:
  enum class Claim : std::uint8_t { none, for_revoke, for_return };

  struct Run {
    RunRecord record;
    bool looked : 1 = true;         // the backend has said what became of it; false after a restart
    bool start_issued : 1 = false;  // a wrapper may be under way: only the start claim decides
    bool inputs_ready : 1 = true;
    bool lacks_folder : 1 = false;         // its inputs are at this site, but make_folder() must come before its start
    bool collecting : 1 = false;           // ended; its outputs are being named
    bool overlap_told : 1 = false;         // to this site's operator
    Claim claim = Claim::none;             // asked for, not answered
    RunState stored = RunState::accepted;  // as it was last persisted
    std::uint16_t tries = 0;
    std::uint16_t load_percent = 0;  // of its origin (AwardTask)
    Instant since{};                 // of the phase; in this daemon's life unless it has started or is over
    Instant queued_at{};             // its place in line
    Duration waited{0};              // in other queues before
    std::uint64_t staged_bytes = 0;
    bool operator==(const Run&) const = default;
  };
  struct RunTraits {
    using Id = RunKey;
    static RunKey& id(Run& run) { return run.record.key; }
  };
  using Runs = ById<Run, RunTraits>;

  Host(SiteName self, DaemonId daemon, BootId boot, HostOptions options);

  // --- At the start: every run that is not over is looked for. With a fresh store, strays are stopped first.
  void restore(Now now, std::vector<RunRecord> records, Effects& out, Duration uptime = {});

  // --- Runs that a daemon with a lost journal has started (host_spared.cpp). First of all calls: the store under
  // which this host asks to go on with them, and whether strays are to be spared.
  void set_store(const StoreId& store, bool spares) {
    store_ = store;
    spares_ = spares;
  }
  void take_spared(Now now, const SparedRun& spared, Effects& out);

  // To its origin, also unasked.
  void say_progress(Now now, const Run& run, Effects& out) const;

  // --- Bids.
  Bidder& bidder() { return bidder_; }
  const Bidder& bidder() const { return bidder_; }

  // --- What origins say. `from` is who sent it. `refusal`: why no new run is taken in now, if so.
  void step(Now now, const SiteName& from, const AwardTask& task, std::optional<DeclineReason> refusal, Effects& out);
  void step(Now now, const SiteName& from, const Confirm& message, Effects& out);
  void step(Now now, const SiteName& from, const Revoke& message, Effects& out);
  void step(Now now, const SiteName& from, const Release& message);
  void step(Now now, const SiteName& from, const Renewed& message, Effects& out);
  void step(Now now, const SiteName& from, const FinishedAck& message, Effects& out);
  void step(Now now, const SiteName& from, const ReturnAck& message, Effects& out);
  void step(Now now, const SiteName& from, const OutputsAck& message, Effects& out);

  // --- The own origin's run: its record goes into the same commit as Delegated(self).
  void take_own(Now now, const RunKey& run, const Shared<JobRequest>& request, Effects& out, Duration waited = {},
                std::uint32_t load_percent = 0, const Shared<Agreement>& agreement = {});

  // --- What the planner decided.
  void start(Now now, const RunKey& run, const Allocation& allocation, Effects& out);
  // The run is reported as changed when it has its folder.
  void make_folder(const Run& run, Effects& out) { fetch_inputs(run, out); }
  // Gives a run back that has not started, or one whose lease is out.
  void give_back(Now now, const RunKey& run, ReturnReason reason, const Reason& why, Effects& out);

  // --- What the backend and staging say.
  void step(Now now, const RunStarted& event, Effects& out);
  void step(Now now, const StartFailed& event, Effects& out);
  void step(Now now, const RunEnded& event, Effects& out);
  void step(Now now, const ClaimDecided& event, Effects& out);
  void step(Now now, const RunFound& event, Effects& out);
  void step(Now now, const LoadReported& event, Effects& out);
  void step(Now now, const InputsReady& event, Effects& out);
  void step(Now now, const InputsFailed& event, Effects& out);
  void step(Now now, const InputsProgress& event, Effects& out);
  void step(Now now, const OutputsCollected& event, Effects& out);
  void step(Now now, const CheckpointMade& event, Effects& out);

  // --- What membership says.
  void origin_reachable(Now now, const SiteName& origin, Effects& out);
  void origin_store_changed(Now now, const SiteName& origin, const StoreId& store, Effects& out);
  // How long the record of a run stays after its end was acknowledged.
  Duration retention() const { return options_.retention; }

  // --- An operator's word that this origin is dead: what it left unconfirmed ends, the rest runs to its end, and then
  // goes by time as if it had been acknowledged. Meanwhile it is still said. How many runs that concerns.
  std::size_t forget(Now now, const SiteName& origin, Effects& out);

  // --- This site's operator ends a run, wherever it stands. `why` has the code cancelled_by_operator.
  void cancel(Now now, const RunKey& key, const Reason& why, Effects& out);

  // --- The owner takes a lent run's units back. Any other run, and one within its least run, stays.
  void reclaim(Now now, const RunKey& key, const Reason& why, Effects& out);
  // Under way, on the terms of a loan.
  static bool is_lent(const Run& run);
  static Instant reclaimable_at(const Run& run);
  // Above zero; nothing before a notice.
  static std::optional<Duration> notice_left(Now now, const Run& run);

  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  // --- Views.
  const Run* find(const RunKey& key) const;
  const Runs& runs() const { return runs_; }
  // Waits for its turn: accepted or confirmed, nothing started, nothing decided against it.
  static bool waits(const Run& run);
  // … and may start when its turn comes.
  bool is_ready(const Run& run, Instant now) const;
  // Why it waits in the batch system's own queue; empty when it does not.
  std::string batch_reason(const Run& run) const;
  // That, or what is wrong with a run that has started.
  std::string backend_remark(const Run& run) const { return batch_reason(run) + trouble_of(run); }
  std::string trouble_of(const Run& run) const;
  // In either queue: it can still be taken back.
  bool is_queued(const Run& run) const { return waits(run) || !batch_reason(run).empty(); }
  // Holds its units: started and not over, or being stopped.
  static bool occupies(const Run& run);
  // Something of this job may be alive here, or its answer is still owed.
  bool has_business_with(const JobId& job) const;
  bool has_something_of(const SiteName& origin) const;
  // Runs that changed since the last call, in order and once each; with the bid that became the run, if one did.
  struct Change {
    RunKey run;
    std::optional<BidId> bid;
  };
  std::vector<Change> take_changed();

  // Checks every run: at the start of a daemon, and in tests.
  void check_all() const;

  bool operator==(const Host&) const;

 private:
  friend struct InsideView;  // tests/model tells states apart by all that a machine knows
  SiteName self_;
  DaemonId daemon_;
  BootId boot_;
  StoreId store_;
  bool spares_ = false;
  HostOptions options_;
  Uptime uptime_;
  Bidder bidder_;
  Runs runs_;
  std::uint64_t last_number_ = 0;
  struct Grant {
    SiteName origin;
    Instant left{};
    bool operator==(const Grant&) const = default;
  };
  std::map<std::uint64_t, Grant> grants_;  // requests of this daemon that may still be answered
  Timers<RunKey> timers_;
  Timers<SiteName> renewals_;
  std::map<RunKey, std::optional<BidId>> changed_;
  std::map<RunKey, CheckpointState> checkpoints_;  // the newest of each run that is under way
  std::map<RunKey, std::string> batch_reasons_;    // as last reported; for people only
  std::map<RunKey, std::string> troubles_;         // likewise

  Run* find_run(const RunKey& key);
  Run* find_of(const SiteName& origin, const RunKey& key);
  void save(Run& run, Effects& out);
  void commit(Now now, Run& run, Effects& out);
  void check(const Run& run) const;
  void touch(const RunKey& key, std::optional<BidId> bid = std::nullopt);
  void arm(Now now, const Run& run);
  void repeat(Now now, const RunKey& key, Effects& out);
  GrantNumber number(const SiteName& origin, Instant now);
  // When the request left that this origin answers under this number, which is used up; nothing if it counts for none.
  std::optional<Instant> take_grant(Now now, const SiteName& from, const GrantNumber& number);

  void accept(Now now, const SiteName& from, const AwardTask& task, Effects& out);
  bool clear_lower_epochs(Now now, const RunKey& key, Effects& out);
  void answer_award(Now now, Run& run, Effects& out);
  void say_accepted(Now now, Run& run, Effects& out);
  void say_end(const Run& run, Effects& out);

  static bool is_cancelled(const Run& run) { return run.record.text.coded->code == ReasonCode::cancelled_by_operator; }
  void carry_out_cancel(Now now, Run& run, Effects& out);
  void cancel_unstarted(Now now, Run& run, Effects& out);

  static void command_notice(const Run& run, Effects& out);
  static Outcome after_notice(const Run& run, Outcome outcome);

  void ask_to_go_on(Now now, const Run& run, Effects& out);
  void go_on(Now now, Run& run, Instant asked, Effects& out);
  // False when the usual rules apply.
  bool answer_after_restore(Now now, Run& run, const Revoke& message, Effects& out);
  void discard(Run& run, Effects& out);
  void unconfirmed_found(Now now, Run& run, bool lives, Effects& out);

  void revoke_waiting(Now now, Run& run, Effects& out);
  bool end_if_forgotten(Now now, Run& run, Effects& out);
  void report_overlap(Now now, Run& run, Effects& out) const;
  void stop(Now now, Run& run, StopReason reason, Effects& out);
  void to_revoked(Now now, Run& run, Effects& out);
  void to_returned(Now now, Run& run, Effects& out);
  void leave_without_outputs(Now now, Run& run, RunState state, Effects& out);
  void command_start(const Run& run, Effects& out) const;
  void resume_start(Now now, Run& run, Effects& out);
  void to_started(Now now, Run& run, Effects& out);
  void fetch_inputs(const Run& run, Effects& out);
  static void watch_checkpoint(const Run& run, Effects& out);
  void ended(Now now, Run& run, const Outcome& outcome, Effects& out);
  void lease_ended(Now now, Run& run, Effects& out);
  void settle(Now now, Run& run, Effects& out);
  void drop(const RunKey& key, Effects& out);

  void grant(Now now, Run& run, Instant left, Effects& out);
  bool leased(const Run& run) const { return run.record.request->on_partition == OnPartition::rerun; }
  bool lease_allows_start(const Run& run, Instant now) const;
  void renew(Now now, const SiteName& origin, Effects& out);
};

RunPhase phase_of(const Host::Run& run);

}  // namespace hansa
