#include "src/simulator/replay/lending.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "src/site/config/policy_file.hpp"

namespace hansa::replay {
namespace {

constexpr LendTerms usual_lending{.price_factor = 0.4, .yields_to = std::chrono::hours(6)};

double unit_hours_of(const TraceJob& job, double length_s) {
  return (job.gpus > 0 ? job.gpus : std::max(1.0, job.cpus)) * length_s / 3'600;
}

template <class Counts, class Figure>
double mean_over(const Trace& trace, const std::vector<Replayed>& runs, Counts counts, Figure figure) {
  double sum = 0, jobs = 0;
  for (const auto& run : runs) {
    for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
      if (!run.fates[i].ran() || !counts(trace.jobs[i])) continue;
      sum += figure(trace.jobs[i], run.fates[i]);
      ++jobs;
    }
  }
  return part_of(sum, jobs);
}

template <class Figure>
double sum_over_parts(const Trace& trace, const std::vector<Replayed>& runs, Figure figure) {
  double sum = 0;
  for (const auto& run : runs) {
    for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
      for (const auto& part : run.fates[i].parts) sum += figure(trace.jobs[i], part);
    }
  }
  return sum / static_cast<double>(runs.size());
}

// The mean waits omit the site's own reclaimable jobs, because their users chose to wait longer.
Json owners_report(const Trace& trace, const std::vector<Replayed>& runs, const std::vector<Replayed>& without,
                   std::size_t site) {
  const auto lent_here = [&](auto figure) {
    return sum_over_parts(trace, runs, [&](const TraceJob& job, const JobPart& part) -> double {
      return part.host == site && part.is_lent ? figure(job, part) : 0.0;
    });
  };
  const auto is_own = [&](const TraceJob& job) { return job.home == site && !job.is_reclaimable; };
  const auto wait = [](const TraceJob&, const Fate& fate) { return fate.wait_s(); };
  const auto after = mean_over(trace, runs, is_own, wait), before = mean_over(trace, without, is_own, wait);
  const bool has_money = std::ranges::any_of(runs.front().fates, [](const Fate& fate) { return fate.cost > 0; });
  const auto earned = lent_here([&](auto& job, auto& part) { return job.home != site ? part.cost : 0; });
  return {{"site", trace.sites[site].name},
          {"lent_unit_hours", lent_here([](auto& job, auto& part) { return unit_hours_of(job, part.run_s); })},
          {"reclaims", lent_here([](auto&, auto& part) { return part.is_reclaimed ? 1.0 : 0.0; })},
          {"earned", has_money ? Json(earned) : Json()},
          {"own_wait_mean_s", after},
          {"own_wait_without_s", before},
          {"own_wait_added_s", after - before}};
}

}  // namespace

void draw_reclaimable(Trace& trace, double share, Rng rng, std::string& method) {
  for (auto& job : trace.jobs) job.is_reclaimable = rng.unit() < share && job.run_s > seconds(usual_lending.yields_to);
  for (auto& site : trace.sites) {
    auto rules = site.rules;
    if (rules.lend.empty()) rules.lend.push_back({.pools = {}, .terms = usual_lending});
    if (!trace.central_lending)
      trace.central_lending = make_policy({.lend = {{.pools = {}, .terms = rules.lend.front().terms}}});
    site.lending_policy = make_policy(std::move(rules));
  }
  method += fmt::format(
      " {:g} % of the jobs over six hours are drawn to be reclaimable. At a notice they save {:g} GiB in up to {:g} s, "
      "and load them in {:g} s. Sites without [[lend]] lend at {:g} of the price, with a notice of {:g} s after at "
      "least "
      "{:g} s, and reclaim for jobs of up to six hours too.",
      100 * share, checkpoint_gb, saving_s, loading_s, usual_lending.price_factor, seconds(usual_lending.loan.notice),
      seconds(usual_lending.loan.least_run));
}

Json lending_of(const Trace& trace, const std::vector<Replayed>& runs, const std::vector<Replayed>& without) {
  double work = 0;
  for (std::size_t i = 0; i < trace.jobs.size(); ++i) work += unit_hours_of(trace.jobs[i], runs.front().fates[i].run_s);
  const auto lost = sum_over_parts(trace, runs, [](auto& job, auto& part) { return unit_hours_of(job, part.lost_s); });
  const auto delay = [](const TraceJob& job, const Fate& fate) { return fate.delay_s(job); };
  const auto is_reclaimable = [](const TraceJob& job) { return job.is_reclaimable; };
  auto owners = Json::array();
  for (std::size_t site = 0; site < trace.sites.size(); ++site)
    owners.push_back(owners_report(trace, runs, without, site));
  return {{"reclaimable_jobs", std::ranges::count_if(trace.jobs, is_reclaimable)},
          {"reclaims", sum_over_parts(trace, runs, [](auto&, auto& part) { return part.is_reclaimed ? 1.0 : 0.0; })},
          {"lost_unit_hours", lost},
          {"work_lost", part_of(lost, work)},
          {"delay_without_s", mean_over(
                                  trace, without, [](const TraceJob&) { return true; }, delay)},
          {"reclaimable_delay_s", mean_over(trace, runs, is_reclaimable, delay)},
          {"reclaimable_delay_without_s", mean_over(trace, without, is_reclaimable, delay)},
          {"by_site", owners}};
}

}  // namespace hansa::replay
