#include "src/platform/dev_machines/machine_limit.hpp"

#include <algorithm>

namespace hansa::dev_machines {
namespace {

using std::chrono::minutes;

constexpr Duration longest_limit = std::chrono::hours(24);
constexpr Duration same_start = std::chrono::seconds(30);  // start estimates vary this much between quotes
constexpr int quotes_max = 5;

Duration limit_within_budget(const Quote& quote, const QuoteLine& offer) {
  if (quote.budget.empty() || offer.price_per_hour <= 0) return longest_limit;
  const auto fifth = static_cast<double>(quote.available.amount.millionths) / one_million / 5;
  const std::chrono::duration<double, std::ratio<3'600>> covered(std::clamp(fifth / offer.price_per_hour, 0.0, 24.0));
  return std::chrono::floor<minutes>(covered);
}

bool can_be_paid(const Quote& quote, const QuoteLine& line) {
  return line.offers && (quote.budget.empty() || line.terms.most() <= quote.available.amount + line.voucher_part);
}

Quote with_only(Quote quote, const QuoteLine& offer) {
  quote.lines = {offer};
  return quote;
}

}  // namespace

Quote with_freed(Quote quote, Amount freed) {
  if (freed.is_zero() || quote.lines.empty()) return quote;
  quote.available.amount += freed;
  for (auto& line : quote.lines) {
    line.chosen = false;
    line.time_covered.reset();
  }
  const auto rank = [&](const QuoteLine& line) { return std::pair(!can_be_paid(quote, line), line.rank); };
  auto& best = *std::ranges::min_element(quote.lines, {}, rank);
  best.chosen = can_be_paid(quote, best);
  return quote;
}

Result<LimitChoice> choose_limit(Duration time, const AskForQuote& ask) {
  const auto first = ask(time);
  if (!first) return first.error();
  const auto chosen = std::ranges::find_if(first->lines, &QuoteLine::chosen);
  if (chosen == first->lines.end()) return LimitChoice{*first, time, {}};
  const auto is_as_good = [&](const QuoteLine& line) {
    return line.offers && line.start <= chosen->start + same_start && line.price_per_hour <= chosen->price_per_hour;
  };
  auto limit = limit_within_budget(*first, *chosen);
  for (int asked = 0; asked < quotes_max && limit > time; ++asked, limit = std::chrono::floor<minutes>(limit / 2)) {
    const auto longer = ask(limit);
    if (!longer) continue;  // for example, no pool allows a job this long
    const auto offer = std::ranges::find_if(longer->lines, is_as_good);
    if (offer != longer->lines.end()) return LimitChoice{*first, limit, with_only(*longer, *offer)};
  }
  return LimitChoice{*first, time, with_only(*first, *chosen)};
}

}  // namespace hansa::dev_machines
