// The history of a period, summed by model, region and site.
//
// A site's means cover only the time in which it was seen, so a gap lowers no mean. A group's means are the sum of its
// sites' means. Unit-hours are only those that were seen.
#pragma once

#include <map>
#include <set>
#include <string>

#include "src/site/history/history_store.hpp"
#include "src/site/history/question.hpp"
#include "src/site/history/spending.hpp"

namespace hansa::history {

struct Row {
  Figures means;
  Figures sums;                          // times seconds
  std::map<std::string, double> seen_s;  // of its sites
  std::set<std::string> currencies;      // of its prices
  bool knows_waiting = false;
};

// One step of time.
struct Point {
  std::size_t sites = 0;
  bool knows_waiting = false;
  std::map<std::string, Figures> models;  // means, but `shortage` in seconds
};

struct Report {
  Period period;
  bool is_simulated = false;
  Row total;  // of accelerators
  std::map<Series, Row> models, regions, sites;
  std::map<std::int64_t, Point> points;
  SpentAt spending;  // by region, model and currency
  bool hides_spending = false;
};

// Of a simulated history, the spending is its use at list prices instead of `spent`.
Result<Report> make_report(HistoryStore& store, const Period& period, const Question& question, const SpentAt& spent);

// Sums the hosts of each region. A host is in the region of its last series in `known`.
SpentAt by_region(const SpentAt& spent, const std::vector<Series>& known, const Question& question = {});

}  // namespace hansa::history
