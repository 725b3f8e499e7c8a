#include "protocol/billing/books/pricing.hpp"

#include <algorithm>
#include <cmath>

#include "protocol/billing/books/hourly_prices.hpp"
#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

namespace {

constexpr Duration one_hour = std::chrono::hours(1);

double share_of(std::uint64_t taken, std::uint64_t all) {
  return all == 0 ? 0 : static_cast<double>(std::min(taken, all)) / static_cast<double>(all);
}

// How long a lent run worked: to its notice or last sign of life, or to its last checkpoint if no time was measured.
Duration time_lent(const Outcome& outcome, WallTime stopped, WallTime checkpoint) {
  const auto until = [&](WallTime end, Duration otherwise) -> Duration {
    if (end.unix_ms <= 0 || outcome.started.unix_ms <= 0) return otherwise;
    return std::chrono::milliseconds(
        std::clamp<std::int64_t>(end.unix_ms - outcome.started.unix_ms, 0, forever.count() / 1000));
  };
  const auto alive = outcome.usage.elapsed > Duration{0} ? outcome.usage.elapsed : until(checkpoint, {});
  return std::min({alive, until(outcome.noticed, forever), until(stopped, forever)});
}

Duration time_billed(ChargeCause cause, const Loan& loan, const Outcome& outcome, WallTime stopped,
                     WallTime checkpoint) {
  const auto until = [&](WallTime end) {
    return std::min<Duration>(outcome.usage.elapsed, std::chrono::milliseconds(end.unix_ms - outcome.started.unix_ms));
  };
  const bool by_host =
      cause == ChargeCause::node_failure || cause == ChargeCause::preempted || cause == ChargeCause::cancelled_at_host;
  if (by_host && loan.by_time) {
    const auto used = time_lent(outcome, stopped, checkpoint);
    return used < loan.least_run ? Duration{0} : used;
  }
  if (by_host) return checkpoint.known() ? until(checkpoint) : Duration{0};
  return stopped.known() ? until(stopped) : outcome.usage.elapsed;
}

}  // namespace

MicroUnits billed_units(const Pool& pool, const Shape& shape) {
  const auto& taken = shape.per_node;
  const auto& node = pool.per_node;
  const auto share = std::max({share_of(taken.accelerators, node.accelerators), share_of(taken.cores, node.cores),
                               share_of(taken.memory_mib, node.memory_mib)});
  return std::llround(std::min(share * pool.units_per_node() * shape.nodes * 1e6, 1e18));
}

double price_per_hour(const Pool& pool, const Shape& shape, double price_per_unit_hour) {
  return static_cast<double>(billed_units(pool, shape)) / 1e6 * price_per_unit_hour;
}

Terms terms_in(const Pool& pool, const Shape& shape, const ResourceRequest& request, const Money& price) {
  auto units = billed_units(pool, shape);
  const auto most_nodes = std::min(nodes_wanted(request), pool.nodes);
  if (most_nodes > shape.nodes) units = std::max(units, billed_units(pool, shape_over(most_nodes, pool, request)));
  return {.price = price, .units = units, .time_limit = request.time_limit, .pool = pool.name, .model = pool.model};
}

bool are_sound(const Terms& terms, const ResourceRequest& request, double bid_per_hour) {
  constexpr std::size_t names_bytes_max = 512;
  if (terms.pool.size() + terms.model.size() + terms.price.currency.size() > names_bytes_max) return false;
  if (terms.time_limit != request.time_limit || terms.units < 0 || terms.price.amount < Amount{}) return false;
  if (!has_sound_hours(terms)) return false;
  const auto growth = std::max(1.0, static_cast<double>(nodes_wanted(request)) / std::max(1u, request.nodes));
  const Amount rounding{std::min(terms.units / one_million, one_million) + 1};
  return cost_of(terms.price.amount, terms.units, one_hour) <= amount_of(bid_per_hour * growth * 1.0001) + rounding;
}

Duration time_covered(const Terms& terms, Amount available) {
  auto price = terms.price.amount;  // a shorter run may lie wholly in the dearest hour
  for (const auto& step : terms.hours.steps) price = std::max(price, step.price);
  if (terms.most() <= available) price = terms.dearest_price();
  std::chrono::seconds covered{0};
  std::chrono::seconds too_long = std::chrono::days(365) + std::chrono::seconds(1);
  while (too_long - covered > std::chrono::seconds(1)) {
    const auto middle = (covered + too_long) / 2;
    (cost_of(price, terms.units, middle) <= std::max(available, Amount{}) ? covered : too_long) = middle;
  }
  if (covered < std::chrono::minutes(1)) return covered;
  return std::chrono::floor<std::chrono::minutes>(covered);
}

const Pool* pool_named(const std::vector<Pool>& pools, const std::string& name) {
  const auto found = std::find_if(pools.begin(), pools.end(), [&](const Pool& pool) { return pool.name == name; });
  return found == pools.end() ? nullptr : &*found;
}

bool stays_in_pool(const JobRequest& request, const std::string& currency) {
  const auto& home = *request.home;
  return !currency.empty() || !home.budget.empty() || home.has_cost_limit() || request.reclaimable.holds() ||
         request.wishes.tells_pools_apart() || request.route->exists();
}

std::vector<std::string> pools_for(const JobRequest& request, const Agreement& agreement,
                                   const std::vector<Pool>& pools, std::vector<std::string> allowed) {
  const auto& terms = agreement.terms;
  if (stays_in_pool(request, terms.price.currency) && pool_named(pools, terms.pool) != nullptr) return {terms.pool};
  return allowed;
}

bool is_wished(const Loan& loan, const JobRequest& request) {
  const auto is_sane = [](Duration time) { return time >= Duration{0} && time <= loan_time_max; };
  return loan == Loan{} || (request.reclaimable.takes(loan) && is_sane(loan.notice) && is_sane(loan.least_run));
}

// The host may send SIGKILL only after the notice period. The times are the host's own report, and can't be verified.
bool keeps_loan(const Loan& loan, const Outcome& outcome) {
  constexpr std::int32_t kill_signal = 9;
  if (!loan.exists() || outcome.state != FinalState::preempted) return false;
  const auto used = time_lent(outcome, {}, {});
  const bool is_cut_short = outcome.exit.signal == kill_signal && outcome.usage.elapsed < used + loan.notice * 9 / 10;
  return used >= loan.least_run && !is_cut_short;
}

ChargeCause cause_of(const Outcome& outcome) {
  const auto code = outcome.reason.coded->code;
  if (code == ReasonCode::wrapper_killed || code == ReasonCode::slurm_killed_wrapper)
    return ChargeCause::wrapper_killed;
  if (code == ReasonCode::cancelled_by_operator) return ChargeCause::cancelled_at_host;
  switch (outcome.state) {
    case FinalState::cancelled:
      return code == ReasonCode::slurm_cancelled || code == ReasonCode::stopped_by_hand ? ChargeCause::cancelled_at_host
                                                                                        : ChargeCause::cancelled;
    case FinalState::timeout:
      return ChargeCause::time_limit;
    case FinalState::out_of_memory:
      return ChargeCause::memory;
    case FinalState::node_fail:
      return ChargeCause::node_failure;
    case FinalState::preempted:
      return ChargeCause::preempted;
    case FinalState::completed:
    case FinalState::failed:
      break;
  }
  return ChargeCause::exit;
}

void measure(Charge& charge, const Outcome& outcome, WallTime stopped, WallTime checkpoint) {
  const auto& terms = charge.agreement.terms;
  charge.state = outcome.state;
  charge.started = outcome.started;
  charge.ended = outcome.ended;
  charge.usage = outcome.usage;
  const auto time = keeps(MoneyRule::measured_time_is_billed)
                        ? time_billed(charge.cause, terms.loan, outcome, stopped, checkpoint)
                        : forever;
  charge.billed_time = std::max(Duration{0}, std::min(time, terms.time_limit));
  charge.billed_units = std::min(charge.billed_units, terms.units);
  charge.amount = allowed_for(charge, terms);
}

Amount allowed_for(const Charge& charge, const Terms& terms) {
  const auto time = std::min(charge.billed_time, terms.time_limit);
  return cost_of(terms.mean_price(charge.started, time), std::min(charge.billed_units, terms.units), time);
}

}  // namespace hansa::billing
