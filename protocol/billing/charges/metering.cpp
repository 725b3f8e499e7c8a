#include "protocol/billing/charges/metering.hpp"

#include "hansa/types/job_rights.hpp"
#include "protocol/billing/books/carbon.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

namespace {

bool is_over_here(const RunRecord& run) {
  return run.state == RunState::revoked || run.state == RunState::returned || run.state == RunState::finished;
}

bool has_run(const RunRecord& run) {
  if (run.text.coded->code == ReasonCode::cancelled_by_operator && run.allocation->pool.empty()) return false;
  if (run.state == RunState::finished || !keeps(MoneyRule::only_started_runs_are_charged)) return true;
  return run.state == RunState::returned && run.outcome->usage.elapsed > Duration{0} &&
         keeps(MoneyRule::lost_lease_is_charged);
}

}  // namespace

void Metering::restore(const Documents& documents, Effects& out) {
  for (const auto& [key, run] : host_.runs()) {
    if (!is_over_here(run.record)) open(run.record, out);
  }
  for (const auto& marks : marks_table.load(documents)) {
    if (is_open(marks.run)) {
      open_[marks.run] = marks;
    } else {
      marks_table.drop(file_name(marks.run), out);
    }
  }
}

// This site's own runs are tracked only once they start, because a million of them may wait.
void Metering::open(const RunRecord& run, Effects& out) {
  const bool is_guest = run.origin != site_.self;
  if (!is_guest && run.state != RunState::started) return;
  const auto key = is_guest ? site_.peers.identity_of(run.origin) : site_.crypto.identity();
  open_[run.key] = {.run = run.key, .origin_key = key};
  if (is_guest) live_[run.origin] += run.agreement->terms.most();
  const auto& agreed = *run.agreement;
  if (is_guest || !run.spared || (agreed.budget.empty() && agreed.cost_caps.empty())) return;
  if (lists_.of_run(run.origin, run.key).empty())
    reservations_.put_as_sold({run.key, site_.self, key, site_.store, person_of(*run.request), agreed, {}}, out);
}

void Metering::save(const RunRecord& run, const RunMarks& marks, Effects& out) {
  if (run.agreement->terms.involves_money()) marks_table.put(file_name(run.key), marks, out);
}

void Metering::follow(Now now, const RunKey& key, const std::vector<Pool>& pools, Effects& out) {
  const auto* found = host_.find(key);
  if (found == nullptr) return;
  const auto& run = found->record;
  if (is_over_here(run)) return close(now, run, pools, out);
  if (!is_open(key)) {
    open(run, out);
    if (run.origin != site_.self) save(run, open_.at(key), out);
  }
  if (const auto marks = open_.find(key); run.stopping && marks != open_.end() && !marks->second.stopped.known()) {
    marks->second.stopped = now.wall;
    save(run, marks->second, out);
  }
}

void Metering::checkpoint_made(Now now, const RunKey& key, Effects& out) {
  const auto marks = open_.find(key);
  if (marks == open_.end()) return;
  marks->second.checkpoint = now.wall;
  save(host_.find(key)->record, marks->second, out);
}

void Metering::close(Now now, const RunRecord& run, const std::vector<Pool>& pools, Effects& out) {
  if (const auto marks = open_.extract(run.key)) {
    if (run.origin != site_.self) live_[run.origin] -= run.agreement->terms.most();
    if (run.agreement->terms.involves_money()) marks_table.drop(file_name(run.key), out);
    if (has_run(run)) charge(now, run, marks.mapped(), pools, out);
  }
  if (run.origin == site_.self) reservations_.release_unused(run.key, out);
}

void Metering::charge(Now now, const RunRecord& run, const RunMarks& marks, const std::vector<Pool>& pools,
                      Effects& out) {
  const bool is_shared = !run.agreement->signature.is_zero();
  // After a restore, the origin may have returned this run's charge already. Do not charge it twice.
  if ((run.spared ? keeps(MoneyRule::spared_run_is_charged_once) : is_shared) &&
      !lists_.of_run(run.origin, run.key).empty())
    return;
  const auto& outcome = *run.outcome;
  const Shape shape{std::max(static_cast<std::uint32_t>(run.allocation->nodes.size()), outcome.usage.batch_nodes),
                    run.allocation->per_node};
  const auto* pool = pool_named(pools, run.allocation->pool);
  Charge line{.run = run.key,
              .job_name = run.request->name,
              .user = person_of(*run.request),
              .agreement = *run.agreement,
              .nodes = shape.nodes,
              .billed_units = pool ? billed_units(*pool, shape) : run.agreement->terms.units,
              .cause = run.state == RunState::returned ? ChargeCause::lease_over : cause_of(outcome)};
  // Make terms from the pool that was used: a free run may use any pool, and a run from an older journal has no terms.
  if (pool && !is_shared && !line.agreement.terms.involves_money() && !line.agreement.terms.loan.exists())
    line.agreement.terms = terms_in(*pool, shape, run.request->resources, {});
  if (const auto time = outcome.usage.elapsed; pool != nullptr && time > Duration{0})
    line.energy =
        energy_per_hour(site_.options, *pool, line.billed_units, outcome.started, time).times(seconds(time) / 3600);
  // A checkpoint that a job saves while it is stopped shows only in the outcome, so take the later of the two times.
  const auto last_saved = outcome.checkpoint->exists() ? outcome.checkpoint->written : WallTime{};
  measure(line, outcome, marks.stopped, std::max(marks.checkpoint, last_saved));
  booking_.write(now,
                 {.kind = is_shared ? ListKind::shared : ListKind::host_only,
                  .host = site_.self,
                  .origin = run.origin,
                  .host_key = site_.crypto.identity(),
                  .origin_key = marks.origin_key,
                  .currency = line.agreement.terms.price.currency},
                 line, out);
}

std::vector<OpenRun> Metering::open_of_former_stores(const SiteName& origin, const StoreId& current) const {
  std::vector<OpenRun> runs;
  const auto origin_key = site_.peers.identity_of(origin);
  for (const auto& [key, marks] : open_) {
    if (marks.origin_key != origin_key) continue;
    const auto& run = host_.find(key)->record;
    if (run.agreement->awarding_store(key) == current) continue;
    if (!run.agreement->signature.is_zero()) runs.push_back({key, person_of(*run.request), run.agreement});
  }
  return runs;
}

}  // namespace hansa::billing
