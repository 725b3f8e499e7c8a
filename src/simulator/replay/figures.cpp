#include "src/simulator/replay/figures.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>
#include <numeric>

#include "src/simulator/replay/accounts.hpp"

namespace hansa::replay {
namespace {

double quantile_of(const std::vector<double>& ascending, double share) {
  const auto count = static_cast<double>(ascending.size());
  return ascending.empty() ? 0 : ascending[static_cast<std::size_t>(std::min(share * count, count - 1))];
}

double mean_wait_over_users(const Json& users) {
  double sum = 0, count = 0;
  for (const auto& user : users) {
    sum += user["wait_mean_s"].get<double>();
    count += user["jobs_run"] > 0;
  }
  return part_of(sum, count);
}

// Returns the figures of one replay, each with its path in the JSON output.
std::vector<std::pair<const char*, double>> measure(const Trace& trace, const Replayed& run, const Replayed* isolated) {
  double slowdown = 0, away = 0, waited = 0, late = 0, moved = 0, moves = 0, moves_max = 0, worse = 0;
  std::vector<double> delays;
  for (std::size_t i = 0; i < run.fates.size(); ++i) {
    const auto& fate = run.fates[i];
    const auto& job = trace.jobs[i];
    if (!fate.ran()) continue;
    slowdown += std::max(1.0, (fate.end_s - fate.submit_s) / std::max(fate.run_s, 10.0));
    delays.push_back(fate.delay_s(job));
    away += fate.host != job.home;
    waited += fate.wait_s() > 60;
    late += fate.start_s > fate.promised_s + 60;
    moved += fate.queues > 1;
    moves += fate.queues - 1.0;
    moves_max = std::max(moves_max, fate.queues - 1.0);
    worse +=
        isolated != nullptr && isolated->fates[i].ran() && fate.wait_s() > isolated->fates[i].wait_s() + noticeable_s;
  }
  const auto waits = waits_of(run);
  const auto count = static_cast<double>(waits.size());
  const auto at = [&](double share) { return quantile_of(waits, share); };
  std::ranges::sort(delays);
  return {{"/wait/mean", part_of(std::accumulate(waits.begin(), waits.end(), 0.0), count)},
          {"/wait/spread", 0},
          {"/wait/p50", at(0.5)},
          {"/wait/p90", at(0.9)},
          {"/wait/p99", at(0.99)},
          {"/wait/max", at(1)},
          {"/delay/mean", part_of(std::accumulate(delays.begin(), delays.end(), 0.0), count)},
          {"/delay/p50", quantile_of(delays, 0.5)},
          {"/delay/p90", quantile_of(delays, 0.9)},
          {"/delay/p99", quantile_of(delays, 0.99)},
          {"/delay/max", quantile_of(delays, 1)},
          {"/bounded_slowdown", part_of(slowdown, count)},
          {"/away", part_of(away, count)},
          {"/worse_off", part_of(worse, count)},
          {"/late_starts", part_of(late, waited)},
          {"/calls_per_award", part_of(static_cast<double>(run.calls), static_cast<double>(run.awards))},
          {"/moves_per_moved_job", part_of(moves, moved)},
          {"/moves_max", moves_max},
          {"/events", static_cast<double>(run.events)}};
}

}  // namespace

std::vector<double> waits_of(const Replayed& run) {
  std::vector<double> waits;
  for (const auto& fate : run.fates) {
    if (fate.ran()) waits.push_back(fate.wait_s());
  }
  std::sort(waits.begin(), waits.end());
  return waits;
}

Json figures_of(const Trace& trace, const Replays& replays, Mode mode) {
  const auto& runs = replays.at(mode);
  const auto ran = waits_of(runs.front()).size();
  const bool compares = replays.contains(Mode::isolated);
  Json figures{{"mode", mode_words[static_cast<int>(mode)]},
               {"order", trace.sites.front().config.placement.order},
               {"jobs", ran},
               {"never_ran", trace.jobs.size() - ran},
               {"repeat", runs.size()}};
  const auto count = static_cast<double>(runs.size());
  double squares = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const auto measured = measure(trace, runs[i], compares ? &replays.at(Mode::isolated)[i] : nullptr);
    squares += std::pow(measured.front().second, 2);
    for (const auto& [path, value] : measured) {
      auto& mean = figures[Json::json_pointer(path)];
      mean = (i == 0 ? 0 : mean.get<double>()) + value / count;
    }
  }
  const double mean = figures["wait"]["mean"];
  figures["wait"]["spread"] = std::sqrt(std::max(0.0, part_of(squares - count * mean * mean, count - 1)));
  if (!compares) figures["worse_off"] = nullptr;
  figures.update(accounts_of(trace, runs, mode));
  figures["wait"]["mean_over_users"] = mean_wait_over_users(figures["by_user"]);
  return figures;
}

client::Table table_of(const Json& figures) {
  client::Table table{.header = {""}};
  for (const auto& each : figures) table.header.push_back(each["mode"]);
  const auto add = [&](const char* label, const char* path, int digits, double scale = 1) {
    std::vector<client::Cell> row{label};
    bool is_known = false;
    for (const auto& each : figures) {
      const auto& value = each[Json::json_pointer(path)];
      is_known |= !value.is_null();
      row.push_back(
          client::Cell::number(value.is_null() ? "-" : fmt::format("{:.{}f}", scale * value.get<double>(), digits)));
      if (std::string_view(path) == "/wait/mean" && each["repeat"] > 1)
        row.back().text += fmt::format(" ± {:.1f}", each["wait"]["spread"].get<double>());
    }
    if (is_known) table.rows.push_back(row);
  };
  add("jobs that ran", "/jobs", 0);
  add("jobs that no site would run", "/never_ran", 0);
  add("mean wait, s", "/wait/mean", 1);
  add("mean over users, s", "/wait/mean_over_users", 1);
  add("median wait, s", "/wait/p50", 0);
  add("90th percentile, s", "/wait/p90", 0);
  add("99th percentile, s", "/wait/p99", 0);
  add("longest wait, s", "/wait/max", 0);
  if (figures[0].contains("lending")) {
    add("mean delay, s", "/delay/mean", 1);
    add("mean delay without lending, s", "/lending/delay_without_s", 1);
    add("mean delay of reclaimable jobs, s", "/lending/reclaimable_delay_s", 0);
    add("runs taken back", "/lending/reclaims", 0);
    add("work lost, %", "/lending/work_lost", 2, 100);
  }
  add("bounded slowdown", "/bounded_slowdown", 2);
  add("away from home, %", "/away", 1, 100);
  add("10 min worse off than isolated, %", "/worse_off", 2, 100);
  add("later than promised, % of waits", "/late_starts", 1, 100);
  add("calls for bids per award", "/calls_per_award", 1);
  add("moves per moved job", "/moves_per_moved_job", 2);
  add("cost of all jobs", "/cost", 2);
  add("energy, kWh (estimate)", "/kwh", 1);
  add("CO2, kg (estimate)", "/co2_kg", 1);
  add("files between sites, GiB", "/transferred_gb", 1);
  add("promised deadlines met, %", "/deadlines_met", 2, 100);
  return table;
}

}  // namespace hansa::replay
