#include "src/platform/services/costs.hpp"

#include "src/platform/services/plan.hpp"

namespace hansa::serving {

static Amount day_at(const Terms& terms) {
  return cost_of(terms.dearest_price(), terms.units, std::chrono::hours(24));
}

std::optional<Money> cost_of_day(const Quote& quote, std::uint32_t replicas) {
  std::vector<QuoteLine> offers;  // the best offer of each site
  for (const auto& offer : timely_offers(quote)) {
    if (std::ranges::count(offers, offer.site, &QuoteLine::site) == 0) offers.push_back(offer);
  }
  Money day;
  for (std::size_t i = 0; i < replicas && !offers.empty(); ++i) {
    const auto& terms = offers[i % offers.size()].terms;
    day.amount += day_at(terms);
    if (day.currency.empty()) day.currency = terms.price.currency;
  }
  return day == Money{} ? std::nullopt : std::optional(day);
}

std::optional<Money> cost_of_day(const Service& service) {
  Money sum;
  std::int64_t priced = 0;
  for (const auto& [number, version] : service.versions) {
    for (const auto& [id, replica] : version.replicas) {
      const auto& terms = replica.job.cost->terms;
      if (!terms.exists() || replica.retired) continue;
      sum = {sum.amount + day_at(terms), replica.job.cost->currency};
      ++priced;
    }
  }
  if (sum.amount.is_zero()) return std::nullopt;
  const Amount mean{sum.amount.millionths / priced};
  Money day{{}, sum.currency};
  // After a failed update, the older version may keep more replicas running than the newest one asks for.
  const auto replicas = std::max<std::size_t>(service.newest().array.replicas, service.count(&Replica::stays_ready));
  for (std::size_t i = 0; i < replicas; ++i) day.amount += mean;
  return day;
}

void note_days_left(const std::vector<BudgetView>& budgets, ServiceMap& services) {
  std::map<std::string, Amount> daily;
  for (const auto& [name, service] : services)
    daily[service.request().home->budget] += cost_of_day(service).value_or(Money{}).amount;
  for (auto& [name, service] : services) {
    const auto& budget = service.request().home->budget;
    const auto view = std::ranges::find(budgets, budget, [](const BudgetView& each) { return each.budget.name; });
    service.days_left.reset();
    if (view == budgets.end() || daily[budget].is_zero()) continue;
    service.days_left =
        std::max(0.0, static_cast<double>(view->available.millionths)) / static_cast<double>(daily[budget].millionths);
  }
}

}  // namespace hansa::serving
