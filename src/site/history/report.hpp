// The history of a period, summed by model, region and site.
//
// A site's means cover only the time in which the site was seen alive, so a gap lowers no mean. A group's means are the
// sum of its sites' means. Unit-hours count only the time in which a site was seen.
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
  Figures sums;                          // figures multiplied by seconds
  std::map<std::string, double> seen_s;  // by site: how long it was seen alive
  std::set<std::string> currencies;      // those in which the row's prices are given
  bool knows_waiting = false;
};

struct Point {
  std::size_t sites = 0;
  bool knows_waiting = false;
  std::map<std::string, Figures> models;  // means over the time step, except `shortage`, which is in seconds
};

struct Report {
  Period period;
  bool is_simulated = false;
  Row total;  // over all accelerators, without CPU cores
  std::map<Series, Row> models, regions, sites;
  std::map<Series, Row> other_regions;  // behind centres, by region and model; no other figure includes them
  std::map<std::int64_t, Point> points;
  SpentAt spending;  // by region, model and currency
  bool hides_spending = false;
};

// For a simulated history, `spent` is ignored, and the spending is the recorded use at list prices.
Result<Report> make_report(HistoryStore& store, const Period& period, const Question& question, const SpentAt& spent);

// Sums the spending by the region of each host. A host's region is that of its last series in `known`.
// What was bought through a centre counts for the region that ran it, if `known` has that region.
SpentAt by_region(const SpentAt& spent, const std::vector<Series>& known, const Question& question = {});

}  // namespace hansa::history
