// BatchPlanner: the timetable of a site whose batch system decides what starts when.
//
// Problem: the batch system's own users are served beside Hansa's jobs, so a timetable of Hansa's alone is wrong; and a
// run that waits until nodes are free never gets any where somebody always waits in the batch system's line.
// Idea: an EasyPlanner whose ledger is corrected by what the batch system reports: others' jobs and closed nodes are
// commitments like runs, and our runs are where it put them. A run goes to the batch system when it fits now, or, while
// others wait there, up to `ahead_max` of them stand in that line too. All others wait here, and cost the batch system
// nothing; fair shares decide which of them goes next. Estimates are the later of this timetable's and the batch
// system's own.
//
// A batch system schedules about once a second, and a run that is handed over only when another has ended misses a
// turn. So behind each run that is expected to end within seconds, two more stand in its line.
//
// The timetable and the batch system's reports count a pool's overhead with each run. Callers never see it.
//
// Invariants: (1) a run that was handed over is not handed over again until it is removed; (2) a run in the batch
// system's line keeps its place in the timetable and takes no units; (3) what can never start here has no estimate;
// (4) a run that the batch system holds, or bars by a rule, is blocked: it has no place, and so delays no other run.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {

struct BatchOptions {
  // Runs that stand in the batch system's line while others do. More get their turn sooner; fewer leave the
  // line to others.
  std::size_t ahead_max = 16;
  // A run that was handed over is taken to start at once for so long, before it counts as standing in line.
  Duration patience = std::chrono::seconds(10);
};

class BatchPlanner final : public Planner {
 public:
  explicit BatchPlanner(std::vector<Pool> pools, BatchOptions options = {});

  void follow_shares(const ShareOrder& shares) override {
    shares_ = &shares;
    timetable_.follow_shares(shares);
  }
  void put(const QueueEntry& entry) override;
  void remove(const RunKey& run) override;
  void occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
              Instant since) override;
  std::optional<Estimate> hold(const BidId& bid, const Shared<JobRequest>& request, Instant now, Instant until,
                               const PoolNames& only = {}) override;
  void release(const BidId& bid) override { timetable_.release(bid); }
  void hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) override;
  void learn(const LoadReported& load, Instant now) override;
  void close_nodes(const std::vector<ClosedNodes>& closed) override { timetable_.close_nodes(closed_ = closed); }
  void learn_run_time(const JobRequest& request, Duration elapsed) override;
  std::vector<StartDecision> starts(Instant now) override;
  std::optional<Estimate> estimate(const JobRequest& request, Instant now, const PoolNames& only = {},
                                   std::uint32_t load_percent = 0, ShareId owner = 0) override;
  std::optional<Instant> expected_start(const RunKey& run, Instant now) override;
  QueueFacts facts_of(const RunKey& run) const override;
  std::optional<Instant> deadline() const override { return timetable_.deadline(); }
  std::vector<PoolDigest> digest(Instant now) override;
  const std::vector<Pool>& pools() const override { return timetable_.pools(); }
  std::size_t queue_length() const override { return timetable_.queue_length(); }
  bool is_full() const override { return timetable_.is_full(); }
  LoanPlanner& loans() override { return timetable_; }
  std::unique_ptr<Planner> clone() const override { return std::make_unique<BatchPlanner>(*this); }

 private:
  enum class Stand : std::uint8_t { starting, in_line, blocked, on_nodes };
  // A run that the batch system has.
  struct Handed {
    QueueEntry entry;
    Instant at;
    Stand stand = Stand::starting;
    Instant expected = end_of_time;
    bool is_held = false;
    bool is_brief = false;  // as the last of its kind was
    Allocation allocation;  // where it was planned, and later where it runs
    Instant end = end_of_time;
  };

  void replace_pools(const std::vector<Pool>& offered, Instant now);
  NodeResources overhead_in(const std::string& pool) const;
  void learn_running(const LoadReported& load, Instant now);
  void learn_waiting(const LoadReported& load, Instant now);
  void learn_owners(const LoadReported& load);
  void stand_in_line(const RunKey& run, Handed& handed);
  bool others_wait_everywhere(const QueueEntry& entry) const;
  const LoadReported::Outlook* outlook_of(const std::string& pool) const;
  Instant outlook_start(const Estimate& estimate) const;
  std::size_t reservations_before(Instant end) const;
  template <class Ask>
  auto with_reservations(Instant before, Instant now, Ask ask);
  Handed& hand_over(const RunKey& run, Instant now);
  std::size_t room_ahead(bool others_wait, Instant now) const;
  void hand_ahead(Instant now, std::vector<StartDecision>& out);

  EasyPlanner timetable_;
  BatchOptions options_;
  const ShareOrder* shares_ = nullptr;
  std::map<RunKey, QueueEntry> waiting_;
  std::map<RunKey, Handed> handed_;
  std::set<std::string> brief_kinds_;
  std::vector<LoadReported::Outlook> outlooks_;
  std::vector<LoadReported::Reserved> reserved_later_;
  std::vector<ClosedNodes> closed_;
};

}  // namespace hansa
