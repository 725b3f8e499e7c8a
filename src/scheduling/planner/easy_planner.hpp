// EasyPlanner: a line by arrival or short runs first (easy_order.cpp), with fair shares (easy_turns.cpp) and EASY
// backfilling, over pools of nodes.
//
// Problem: a queue that only serves its head leaves nodes idle while a gang gathers; one that serves whoever fits
// starves the gang. Idea (Lifka 1995): the first run of a pool's line that can't start gets a reservation for the
// earliest time at which it surely can, and others may start before it if that delays it not at all. Each pool has its
// own head, so that a gang that waits for one pool holds up nobody who can use another. A request that fits several
// pools starts in the most preferred one with room; while none has, it is reserved for in the one that frees first.
//
// Holds for bids obey the same rule as runs that start out of turn: a bid never delays who waits already.
//
// Invariants: (1) no node is given more than it has; (2) what starts or is held out of turn never moves a head's
// reserved start later; only an earlier place in the line, a bid that becomes a run, a run that outlasts its expected
// end, a new limit, a claim, or what occupy() enters does; (3) after starts(), no ready run within the backfill depth
// could start without delaying a reservation; (4) what is held is given back at `until`, release, remove or start,
// whichever is first; (5) no clock, no randomness: same calls, same answers. pool_ledger.cpp checks (1),
// easy_invariants.cpp (2), (3) for the heads, and (4), before anything of a step leaves. The property tests check (3)
// for all others, and (5).
//
// Cost with n waiting runs: put, remove, occupy O(log n); starts() one step a group of equal requests, within the
// backfill depth; estimates and digest from a timetable whose building is rate-limited (options.hpp).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "hansa/planner.hpp"
#include "src/scheduling/planner/options.hpp"
#include "src/scheduling/planner/pool_ledger.hpp"
#include "src/scheduling/planner/reservation.hpp"
#include "src/scheduling/planner/run_times.hpp"
#include "src/scheduling/planner/timetable.hpp"
#include "src/scheduling/planner/victims.hpp"
#include "src/scheduling/planner/waiting_line.hpp"

namespace hansa {

class EasyPlanner final : public Planner, public LoanPlanner {
 public:
  explicit EasyPlanner(std::vector<Pool> pools, EasyOptions options = {});

  void follow_shares(const ShareOrder& shares) override { shares_ = &shares; }
  void put(const QueueEntry& entry) override;
  void remove(const RunKey& run) override;
  void occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
              Instant since) override;
  // Units that others than this site's runs take, until remove(). They do not count against the pool's limits.
  void occupy_for_others(const RunKey& key, const Allocation& allocation, Instant end);
  // Follows the foreign uses alone.
  void learn(const LoadReported& load, Instant now) override;
  void close_nodes(const std::vector<ClosedNodes>& closed) override;
  bool has_closed_nodes(const std::string& pool) const;
  void set_limits(const std::string& pool_name, const std::vector<PoolLimit>& limits);

  std::optional<Estimate> hold(const BidId& bid, const Shared<JobRequest>& request, Instant now, Instant until,
                               const PoolNames& only = {}) override;
  void release(const BidId& bid) override;
  void hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) override;

  std::vector<StartDecision> starts(Instant now) override;
  std::optional<Estimate> estimate(const JobRequest& request, Instant now, const PoolNames& only = {},
                                   std::uint32_t load_percent = 0, ShareId owner = 0) override;
  std::optional<Instant> expected_start(const RunKey& run, Instant now) override;
  QueueFacts facts_of(const RunKey& run) const override;
  void learn_run_time(const JobRequest& request, Duration elapsed) override { run_times_.learn(request, elapsed); }
  std::optional<Instant> deadline() const override;

  std::vector<PoolDigest> digest(Instant now) override;
  const std::vector<Pool>& pools() const override { return pool_facts_; }
  std::size_t queue_length() const override { return line_.size(); }
  bool is_full() const override;
  std::unique_ptr<Planner> clone() const override { return std::make_unique<EasyPlanner>(*this); }

  LoanPlanner& loans() override { return *this; }
  void put_loan(const RunKey& run, const LentRun& loan) override;
  void end_loan(const RunKey& run) override { lending_.loans.erase(run); }
  void set_closed(std::vector<std::pair<Instant, Instant>> times) override;
  std::vector<RunKey> take_notices() override { return std::exchange(lending_.notices, {}); }
  std::optional<Instant> start_by_reclaiming(const JobRequest& request, Tenure tenure, const std::string& pool,
                                             Instant otherwise, Instant now) override;
  // They claim before all runs of this line, and a batch system starts them.
  void set_owners_waiting(std::vector<LoadReported::OwnerWaits> waits);
  void take_loans_of(const EasyPlanner& former) { lending_ = former.lending_; }

  // What is promised to the head of a pool's line, as of the last starts(); for tests and for people who ask.
  std::optional<Instant> reserved_start(std::size_t pool) const;

  // The first ready run that `is_wanted`, whether or not it fits now. Of equal requests only the first is offered.
  std::optional<RunKey> first_in_line(Instant now, const std::function<bool(const RunKey&)>& is_wanted);

  // The next estimate counts every change so far, however recent the last one is.
  void forget_estimates() {
    timetable_void_ = true;
    last_estimate_.reset();
  }

 private:
  friend struct InsideView;  // tests break the invariants on purpose

  struct Under {  // where a commitment is
    std::size_t pool = 0;
    CommitmentId id = 0;
  };
  struct Hold {
    Under under;
    Estimate promised;
    Instant until;
    Duration limit{0};
    std::optional<RunKey> run;
    bool is_lent = false;  // of a bid: its job wishes that
  };
  // Nodes that a waiting run gets when lent runs have left them.
  struct Claim {
    Under under;
    Instant start;
    Instant check_at;
    bool is_noticed = false;
    bool is_outside = false;
  };
  struct Lending {
    std::map<RunKey, LentRun> loans;
    std::vector<LoadReported::OwnerWaits> outside;
    std::vector<RunKey> notices;
    std::vector<std::pair<Instant, Instant>> closed;
  };
  // A reservation as it was worked out, good until the pool's ledger changes behind its back.
  struct KnownReservation {
    Shape shape;
    std::uint64_t ledger_version = 0;
    Reservation reservation;
    std::uint64_t closings = 0;
  };
  // What the head of a pool's line was told last.
  struct Promise {
    RunKey head;
    Shape shape;
    Instant start;
  };
  // The run that fair shares moved to the front of a pool's line.
  struct Turn {
    RunKey run;
    Instant own_order;     // to which it returns
    bool is_paid = false;  // it passes runs whose bound is over, as a brief run passes promises
  };
  struct PoolState {
    std::optional<Turn> turn;
    ShareId last_compared = 0;  // the next search for a lighter owner goes on behind this one
    std::optional<KnownReservation> known;
    bool has_head = false;  // `known` is for the head of the pool's line
    RunKey head;
    Duration head_run{0};
    Followers followers;
    std::optional<Promise> promise;  // none after something that may delay the head
    Instant has_large_runs_until = Instant::min();
    bool open = true;  // within the present pass: more may be tried
    std::size_t tried = 0;

    const Reservation* reservation() const { return has_head ? &known->reservation : nullptr; }
  };
  struct Option {
    std::size_t pool = 0;
    Allocation allocation;
  };
  // Many equal requests are estimated in a row, as when a site comes up with 50,000 of them.
  struct KnownEstimate {
    GroupKey key;
    Duration expected_run;
    Instant now;
    std::uint64_t changes = 0;
    Estimate estimate;
  };
  struct RunHash {
    std::size_t operator()(const RunKey& run) const noexcept;
  };

  // Passes over the line (easy_planner.cpp).
  void expire(Instant now);
  void start_held_runs(Instant now, std::vector<StartDecision>& out);
  void begin_pass();
  const Front* next_front(const Place& after) const;
  bool pass(Instant now, std::vector<StartDecision>* out);
  bool start_front(const Group& group, Instant now, std::vector<StartDecision>& out);
  void reserve_for(const Group& group);
  const Reservation& reservation_for(const Choice& choice, Duration limit);
  void count_trial(const GroupKey& key);
  void refresh_reservations(Instant now);
  std::optional<Option> place(const Choice& choice, Instant end, std::optional<Instant> expected_end = {}) const;
  // `job`: whose run it is for; none for a bid.
  Under commit(std::size_t pool, const Allocation& allocation, Instant end, const JobId& job = {});
  void drop_hold(std::map<BidId, Hold>::iterator hold);
  void drop_hold_of(const RunKey& run);
  GroupKey key_of(const ResourceRequest& request, const PoolNames& only) const;
  std::size_t pool_index(const std::string& name) const;
  void changed();

  // The order of the line (easy_order.cpp).
  Instant arrival_of(const QueueEntry& entry, const GroupKey& key) const;
  bool is_within_share(const GroupKey& key, Duration expected_run, std::uint32_t load_percent) const;
  bool would_start_at_once(const GroupKey& key) const;
  Instant place_for(const GroupKey& key, Duration expected_run, std::uint32_t load_percent, Instant since, Instant now);
  void pay_for_passing(const Choice& choice, Duration expected_run, Instant now);
  void join_line(const QueueEntry& entry, const GroupKey& key);
  Instant behind_its_like(const QueueEntry& entry, const GroupKey& key, Instant since, Instant order);
  bool has_overtaking_budget(Instant now) const;
  void order_line(Instant now);
  void protect_late_runs(Instant now);
  void reserve_behind_head(const Group& group);
  void leave_line(const RunKey& run, const Under& under, Instant now);
  Instant corrected(Instant start, Instant now) const;

  // Fair shares (easy_turns.cpp).
  const WaitingRun* first_ready(std::size_t pool) const;
  const WaitingRun* holder_of_turn(std::size_t pool) const;
  Turn* turn_of(const RunKey& run);
  bool would_get_turn(const GroupKey& key, ShareId owner, Instant now) const;
  bool give_turn(std::size_t pool, Instant now);
  void end_turn(std::size_t pool);
  void review_turn(std::size_t pool, Instant now);
  void move_in_line(const RunKey& run, Instant order);

  // Taking lent units back (easy_claims.cpp).
  std::vector<Borrower> borrowers_for(std::size_t pool, Tenure tenure, Duration limit) const;
  std::vector<bool> nodes_open_to(const GroupKey& key, const Choice& choice, Instant now) const;
  std::optional<Vacancy> vacancy_in(const GroupKey& key, const Choice& choice, Instant now);
  std::optional<Vacancy> vacancy_for(const GroupKey& key, Instant now);
  LentUnits lent_units(std::size_t pool, Instant now) const;
  bool make_claims(Instant now);
  void claim_for_outside(const LoadReported::OwnerWaits& waits, Instant now);
  void claim_along_line(std::size_t pool, Tenure tenure, Instant now);
  bool claim_for(const WaitingRun& waiting, Instant now);
  void enter_claim(const RunKey& run, const Vacancy& vacancy, Duration limit, bool is_outside, Instant now);
  void drop_claimed_holds();
  void drop_claim(const RunKey& run);
  void stand_aside(const RunKey& run, bool has_claim);
  void claims_changed(std::size_t pool);
  void serve_claims(Instant now, std::vector<StartDecision>& out);
  bool start_on_claimed_nodes(const RunKey& run, const Allocation& claimed, Instant now,
                              std::vector<StartDecision>& out);
  bool start_on_free_nodes(const RunKey& run, Instant now, std::vector<StartDecision>& out);
  void start_claimant(const RunKey& run, Option option, Instant now, std::vector<StartDecision>& out);
  Instant next_claim_check() const;

  // Nodes that are closed for a time (easy_closed.cpp).
  void closings_changed();
  void follow_closings(Instant now);
  Instant next_closing_change() const;
  std::map<std::uint32_t, Instant> closed_before(std::size_t pool, Instant end) const;
  bool reaches_closed(std::size_t pool, const Allocation& allocation, Instant end) const;
  std::optional<Allocation> place_on_open(std::size_t pool, const Shape& shape, Instant end,
                                          const std::vector<NodeResources>* within = nullptr,
                                          std::optional<Instant> expected_end = {}) const;
  PoolLedger ledger_until(std::size_t pool, Instant end) const;
  std::vector<PoolLedger> ledgers_until(Instant end) const;
  Reservation reserve_on_open(const Choice& choice, Duration limit, Instant not_before) const;
  Instant start_on_open(const Choice& choice, Duration limit, Instant estimated) const;
  bool waits_for_closed(const Choice& choice, Duration limit) const;

  // Ranges of nodes (easy_growth.cpp).
  void grow(StartDecision& decision, Instant now);

  // What must hold before anything of a step leaves (easy_invariants.cpp).
  void check_heads(bool after_starts);
  void check_holds(Instant now) const;

  // Looks ahead (easy_estimates.cpp).
  const Timetable& timetable(Instant now);
  std::optional<Option> option_now(const GroupKey& key, Instant end, Instant now,
                                   std::optional<Instant> expected_end = {});
  Estimate estimate(const GroupKey& key, Duration expected_run, Instant order, Instant now);
  Estimate estimate_later(const GroupKey& key, Duration expected_run, Instant order, Instant now);
  std::optional<Instant> wait_of(std::size_t pool, const Shape& shape, Instant now);
  PoolDigest digest_of(std::size_t pool, Instant now);

  // Used and unavailable units (easy_counts.cpp).
  PoolUse use_of_runs(std::size_t pool) const;
  UnitCounts counts_of(std::size_t pool, Instant now) const;

  std::vector<Pool> pool_facts_;
  EasyOptions options_;
  const ShareOrder* shares_ = nullptr;
  std::vector<PoolLedger> ledgers_;
  std::vector<PoolState> states_;
  std::vector<ClosedNodes> closed_;
  std::uint64_t closings_ = 0;  // counts their changes
  Instant now_{};               // of the last call
  WaitingLine line_;
  std::unordered_map<RunKey, Under, RunHash> running_;  // looked up only, never walked
  std::map<RunKey, LoadReported::Use> foreign_;
  std::map<RunKey, Shared<JobRequest>> growing_;  // of those that wait
  Lending lending_;
  std::map<RunKey, Claim> claims_;
  std::map<BidId, Hold> holds_;
  std::map<RunKey, BidId> held_runs_;
  std::set<RunKey> held_and_ready_;
  std::set<std::pair<Instant, BidId>> holds_by_end_;
  bool starts_due_ = false;        // something changed since the last starts()
  bool reservations_due_ = false;  // … since reservations were made
  bool timetable_stale_ = true;
  bool timetable_void_ = true;  // it is built again whatever that costs
  std::uint64_t changes_ = 0;
  std::optional<KnownEstimate> last_estimate_;
  std::optional<Timetable> timetable_;
  Instant timetables_paid_at_{};  // when the work that went into them is within its share of the time
  RunTimes run_times_;
  std::map<std::string, RunKey> last_of_kind_;
  std::pair<std::uint64_t, Instant> watched_;  // arrivals and time at the last look for late runs
  Instant brief_runs_paid_at_{};               // when those that went ahead are within their share of the time
  double slack_ = 0;                           // of promises, from experience
};

}  // namespace hansa
