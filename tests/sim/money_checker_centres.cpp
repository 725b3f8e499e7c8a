// MoneyChecker: the books of centres. Each link of a run's way counts as a run of its own, under its name on that link.
#include <cmath>

#include "src/simulator/engine/event_text.hpp"
#include "tests/sim/money_checker.hpp"

namespace hansa::sim {

void MoneyChecker::passed(const SiteName& centre, const Passage& passage) {
  auto& run = runs_[passage.run];
  run.is_cancelled_by_centre |= passage.is_cancelled() && !passage.is_over();
  if (run.passed_as) return;
  run.origin = passage.origin;
  run.host = centre;
  run.host_losses = sites_[centre].losses;
  run.passed_as = passage.run_at_host();
  if (sites_[centre].credit_limit) check_credit_at_centre(centre, passage);
}

void MoneyChecker::check_credit_at_centre(const SiteName& centre, const Passage& passage) {
  auto owed = unpaid_by(passage.origin, disk_of(centre));
  for (const auto& each : passages_in(disk_of(centre).documents())) {
    if (each.origin == passage.origin && each.owes_charge && !each.is_over()) owed += each.sold->terms.most();
  }
  expect(owed <= *sites_[centre].credit_limit, 8, passage.run, "is passed on beyond the credit limit");
  ++seen_["money: passed on under a credit limit"];
}

// A centre sells a run for what it has booked as the host's charge, plus its margin.
void MoneyChecker::balance(const RunKey& key, const RunFacts& run, Findings& found) {
  const auto& disk = disk_of(run.host);
  const auto bought = lines_of_run(disk, run.host, *run.passed_as);
  const auto sold = lines_of_run(disk, run.origin, key);
  const auto& behind = runs_[*run.passed_as];
  double cost = 0;
  double price = 0;
  for (const auto& line : bought) cost += static_cast<double>(line.booked.amount.millionths);
  for (const auto& line : sold) {
    const auto& charge = line.charge.value;
    if (!charge.is_of_a_run() && charge.text != "corrected behind the centre") return;  // by the centre's operator
    price += static_cast<double>(charge.amount.millionths);
  }
  // See T30. A centre with a new disk also can't tell what it had allowed of a false charge.
  if (has_lost_disk(run) && (is_lost(behind) || is_lied_about(behind))) return;
  if (run.is_cancelled_by_centre && !bought.empty() && bought.front().charge.value.cause == ChargeCause::cancelled)
    cost = 0;  // the centre bears it
  const auto margin = federation_.site(run.host).options().controller.centre->margin;
  // Each line is rounded to a millionth, and a correction is in proportion to a charge that was rounded.
  const auto first = bought.empty() ? 0.0 : static_cast<double>(bought.front().booked.amount.millionths);
  if (std::abs(price - cost * (1 + margin)) > 3 + 3 * cost / std::max(first, 1.0)) {
    found.push_back("money: " + run.host.value + " bought " + brief(key) + " for " + std::to_string(cost) +
                    " millionths, and sold it for " + std::to_string(price));
  }
}

}  // namespace hansa::sim
