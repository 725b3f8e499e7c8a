// The history of a period, summed by model, region and site.
//
// A site's means cover only the time in which the site was seen alive, so a gap lowers no mean. A group's means are the
// sum of its sites' means. Unit-hours count only the time in which a site was seen.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "src/base/text/region_titles.hpp"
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
  double peak_missing = 0;  // of a model: the most units that were missing at once
};

struct Point {
  std::size_t sites = 0;
  bool knows_waiting = false;
  std::map<std::string, Figures> models;       // means over the time step, except `shortage`, which is in seconds
  std::map<std::string, double> peak_missing;  // by model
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
  std::set<std::string> region_choices, model_choices;  // all of the period, whatever the question chose
  RegionTitles region_titles;
  std::shared_ptr<const Report> previous;  // of the period before; null if nothing was recorded then
};

// For a simulated history, `spent` is ignored, and the spending is the recorded use at list prices.
Result<Report> make_report(HistoryStore& store, const Period& period, const Question& question, const SpentAt& spent);

// The same, with the report of the period before.
Result<Report> make_compared_report(HistoryStore& store, const Period& period, WallTime now, const Question& question,
                                    const std::function<SpentAt(const Period&)>& spent_in);

// Sums the spending by the region of each host. A host's region is that of its last series in `known`.
// What was bought through a centre counts for the region that ran it, if `known` has that region.
SpentAt by_region(const SpentAt& spent, const std::vector<Series>& known, const Question& question = {});

}  // namespace hansa::history
