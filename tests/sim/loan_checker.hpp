// LoanChecker: the invariants of docs/contributors/protocol/lending.md, by what the machines saw and not by what
// daemons believe.
#pragma once

#include "hansa/types/charges.hpp"
#include "src/simulator/engine/event_text.hpp"
#include "src/simulator/engine/machine.hpp"
#include "tests/sim/invariant_checker.hpp"

namespace hansa::sim {

class LoanChecker {
 public:
  explicit LoanChecker(InvariantChecker& checker) : checker_(checker) {}

  void ended(const Machine& machine, const RunKey& run) {
    const auto notice = machine.notice_of(run);
    if (!notice) return;
    const auto& loan = notice->start.loan;
    noticed_.insert(run);
    ++seen_["lending: runs with a notice"];
    expect(loan.exists() && notice->start.request->reclaimable.takes(loan), run, "is firm, and was reclaimed");
    expect(notice->after >= loan.least_run, run, "was reclaimed within its least run");
    expect(notice->length >= loan.notice, run, "did not get its whole notice");
  }

  void durable(const StoreRecord& record) {
    if (const auto* put = std::get_if<PutRun>(&record)) check_run(put->record);
    if (const auto* put = std::get_if<PutCharge>(&record)) check_charge(put->row->charge.value);
    const auto* job = std::get_if<PutJob>(&record);
    if (const auto* end = job ? std::get_if<Ended>(&job->record.state) : nullptr)
      check_end({job->record.id, job->record.epoch}, *end->outcome);
  }

  const std::map<std::string, std::uint64_t>& seen() const { return seen_; }

 private:
  void check_run(const RunRecord& run) {
    if (run.state == RunState::finished) check_end(run.key, *run.outcome);
    if (run.text.coded->code == ReasonCode::reclaimed_for_job && for_jobs_.insert(run.key).second)
      ++seen_["lending: notices for a waiting job"];
    expect(!run.outcome->noticed.known() || run.agreement->terms.loan.exists(), run.key, "has a notice and no loan");
  }
  void check_end(const RunKey& run, const Outcome& outcome) {
    const bool is_noticed = noticed_.contains(run) || outcome.noticed.known();
    expect(!is_noticed || outcome.state != FinalState::completed, run, "is COMPLETED after a notice");
  }
  void check_charge(const Charge& charge) {
    const bool by_host = charge.cause == ChargeCause::preempted || charge.cause == ChargeCause::node_failure;
    if (by_host && charge.usage.elapsed < charge.agreement.terms.loan.least_run)
      expect(charge.amount.is_zero(), charge.run, "pays, though its host ended it within its least run");
  }
  void expect(bool holds, const RunKey& run, const char* otherwise) {
    if (!holds) checker_.broken("run " + brief(run) + " " + otherwise);
  }

  InvariantChecker& checker_;
  std::set<RunKey> noticed_, for_jobs_;
  std::map<std::string, std::uint64_t> seen_;
};

}  // namespace hansa::sim
