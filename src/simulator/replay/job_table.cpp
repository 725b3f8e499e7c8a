#include "src/simulator/replay/job_table.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "hansa/types/translation.hpp"

namespace hansa::replay {
namespace {

// Puts an apostrophe before a text that a spreadsheet would otherwise run as a formula.
std::string inert(const std::string& text) {
  return text.find_first_of("=+-@\t\r") == 0 ? "'" + text : text;
}

std::string csv_cell(const std::string& text) {
  if (text.find_first_of(",;\"\r\n") == std::string::npos) return inert(text);
  std::string cell = "\"";
  for (const char c : inert(text)) cell.append(c == '"' ? 2 : 1, c);
  return cell + '"';
}

std::string more_cells(const Trace& trace, const TraceJob& job, const Fate& fate, Mode mode) {
  const auto if_known = [](bool is_known, double value) { return is_known ? fmt::format("{:.6f}", value) : ""; };
  return fmt::format(
      ",{},{},{},{},{},{},{}", wish_words[static_cast<int>(job.wish.value_or(Wish::fastest))],
      job.deadline_s > 0 ? fmt::to_string(job.deadline_s) : "",
      fate.ran() ? csv_cell(trace.sites[fate.host].pools[fate.pool].name) : "",
      fate.ran() ? fmt::format("{:.2f}", fate.run_s) : "", if_known(fate.ran() && mode != Mode::central, fate.cost),
      if_known(fate.energy.kwh > 0, fate.energy.kwh), if_known(fate.energy.knows_co2, fate.energy.co2_kg));
}

using WaitsByJob = std::map<std::pair<std::string, std::string>, double>;  // by site and id

WaitsByJob waits_in(const TextFile& file, Mode mode) {
  Records table(file);
  table.next();
  table.find_header({"wait_s"});
  const auto of = table.column({"mode"}), site = table.column({"site"}), job = table.column({"job"}),
             wait = table.column({"wait_s"});
  if (!site || !job || !wait) table.fail(tr("the columns site, job and wait_s are needed: write the file with --csv"));
  std::map<std::string, WaitsByJob> modes;
  while (table.next()) {
    if (!table.text(wait).empty())
      modes[table.text(of)][{table.text(site), table.text(job)}] = table.number(wait, 1e12);
  }
  return modes.size() == 1 ? modes.begin()->second : modes[mode_words[static_cast<int>(mode)]];
}

}  // namespace

std::string jobs_csv(const Trace& trace, const Replays& replays) {
  std::string text = "mode,site,job,user,submit_s,run_s,limit_s,gpus,cpus,wait_s,promised_wait_s,host,moves";
  const bool has_more = trace.has_accounts() || trace.has_wishes() || !trace.speeds.empty();
  text += has_more ? ",wish,deadline_s,pool,ran_s,cost,kwh,co2_kg" : "";
  text += trace.lends() ? ",reclaimable,runs,delay_s\n" : "\n";
  for (const auto& [mode, runs] : replays) {
    for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
      const auto& job = trace.jobs[i];
      const auto& fate = runs.front().fates[i];
      text += fmt::format("{},{},{},{},{:.2f},{},{},{},{},", mode_words[static_cast<int>(mode)],
                          csv_cell(trace.sites[job.home].name), csv_cell(job.id), csv_cell(job.user), fate.submit_s,
                          job.run_s, job.limit_s, job.gpus, job.cpus);
      text += fate.ran() ? fmt::format("{:.2f},{:.2f},{},{}", fate.wait_s(), fate.promised_s - fate.submit_s,
                                       csv_cell(trace.sites[fate.host].name), fate.queues - 1)
                         : ",,,";
      if (has_more) text += more_cells(trace, job, fate, mode);
      if (trace.lends())
        text += fmt::format(",{:d},", job.is_reclaimable) +
                (fate.ran() ? fmt::format("{},{:.2f}", fate.runs().size(), fate.delay_s(job)) : ",");
      text += "\n";
    }
  }
  return text;
}

Json compare_jobs(const Trace& trace, const Replayed& run, Mode mode, const TextFile& other) {
  const auto before = waits_in(other, mode);
  std::vector<std::pair<double, std::size_t>> changes;
  for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
    const auto found = before.find({inert(trace.sites[trace.jobs[i].home].name), inert(trace.jobs[i].id)});
    if (found != before.end() && run.fates[i].ran()) changes.emplace_back(run.fates[i].wait_s() - found->second, i);
  }
  const auto both = changes.size();
  std::erase_if(changes, [](const auto& change) { return std::abs(change.first) <= noticeable_s; });
  std::sort(changes.begin(), changes.end());
  const auto sooner =
      std::count_if(changes.begin(), changes.end(), [](const auto& change) { return change.first < 0; });
  Json comparison{
      {"jobs", both}, {"sooner", sooner}, {"later", std::ssize(changes) - sooner}, {"largest", Json::array()}};
  if (changes.size() > 10) changes.erase(changes.begin() + 5, changes.end() - 5);
  for (const auto& [change, i] : changes)
    comparison["largest"].push_back({{"job", trace.jobs[i].id}, {"change_s", std::llround(change)}});
  return comparison;
}

std::string comparison_text(const Json& comparison) {
  client::Table table;
  for (const auto& each : comparison["largest"])
    table.rows.push_back({"  job " + each["job"].get<std::string>(),
                          client::Cell::number(fmt::format("{:+} s", each["change_s"].get<long>()))});
  return fmt::format("of {} jobs in both runs, {} start more than 10 min sooner now, and {} later\n",
                     comparison["jobs"].dump(), comparison["sooner"].dump(), comparison["later"].dump()) +
         table.text(false);
}

}  // namespace hansa::replay
