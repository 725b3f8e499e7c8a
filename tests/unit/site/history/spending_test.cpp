#include "src/site/history/spending.hpp"

#include <gtest/gtest.h>

#include "hansa/types/rng.hpp"

namespace hansa::history {
namespace {

// One charge for each of the times, of 2 for the host and 1 for the platform.
struct ChargesAt final : ChargeReader {
  std::vector<std::int64_t> times_s;

  ChargePage find(const ChargeQuery& query) const override {
    ChargePage page;
    for (page.next = query.cursor; page.next < times_s.size() && page.rows.size() < query.limit; ++page.next) {
      const WallTime written{times_s[page.next] * 1'000};
      if (written < query.from || (query.until.known() && written >= query.until)) continue;
      page.rows.push_back(
          {.charge = {.value = {.written = written}}, .booked = {.amount = {2'000'000}}, .margin = {1'000'000}});
    }
    if (page.rows.size() < query.limit) page.next = 0;
    return page;
  }
  std::vector<UsageSum> usage(const ChargeFilter&, const UsageGroups&) const override { return {}; }
  std::vector<ChargeRow> range(const ChargeRef&, std::size_t) const override { return {}; }
  std::vector<ChargeRow> of_job(const JobName&) const override { return {}; }
};

TEST(Spending, EachChargeOfAPeriodCountsOnceHoweverLateItArrives) {
  Rng rng(3);
  const auto some_hour = [&] { return 100 * day_s + static_cast<std::int64_t>(rng.next() % 120) * hour_s; };
  ChargesAt charges;
  const std::atomic<bool> stopping = false;
  Spending spending(charges, {"hub"}, 480, stopping);
  for (int round = 0; round < 70; ++round) {
    for (int i = 0; i < 50; ++i) charges.times_s.push_back(some_hour());
    const auto ends = std::minmax({some_hour(), some_hour()});
    const auto count =
        std::ranges::count_if(charges.times_s, [&](auto at) { return at >= ends.first && at < ends.second; });
    auto spent = spending.in({.from_s = ends.first, .until_s = ends.second});
    ASSERT_EQ(spent[{.model = "cpu"}].cost, static_cast<double>(3 * count)) << round;
  }
  EXPECT_EQ(spending.in_all().begin()->second.cost, 3 * 3'500);
}

}  // namespace
}  // namespace hansa::history
