#include "src/simulator/replay/report.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>

#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/simulator/replay/accounts.hpp"
#include "src/simulator/replay/summary.hpp"

namespace hansa::replay {
namespace {

constexpr std::string_view page_head = R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Hansa: a simulation</title>
<style>
body { font: 16px/1.5 system-ui, sans-serif; max-width: 64rem; margin: auto; padding: 1rem; color: #1b2430 }
.wide { overflow-x: auto } table { border-collapse: collapse; font-size: 14px }
td, th { padding: .25rem .5rem; text-align: right; border-bottom: 1px solid #dde } td { white-space: nowrap }
th:first-child { text-align: left } tbody th { font-weight: 400 }
.plots { display: grid; grid-template-columns: repeat(auto-fill, minmax(18rem, 1fr)); gap: 1rem }
figure { margin: 0; max-width: 36rem } svg { font-size: 10px } line { stroke: #dde }
polyline { fill: none; stroke: currentColor; stroke-width: 1.5 }
.isolated { color: #b45309 } .federated { color: #0b5cad } .central { color: #555; stroke-dasharray: 3 2 }
</style><main><h1>What a federation would change</h1>
)";
constexpr std::string_view legend =
    R"(<b class="isolated">— isolated</b> <b class="federated">— federated</b> <b class="central">- - central</b>)";
constexpr int plot_points = 60;

std::string html_of(std::string_view text) {
  std::string html;
  for (const char c : client::harmless(text))
    html += c == '<' ? "&lt;" : c == '&' ? "&amp;" : c == '"' ? "&quot;" : std::string(1, c);
  return html;
}

// If `most` is given, the table is a heat map: each cell is shaded by its count, and darkest at `most`.
std::string table_html(const client::Table& table, double most = 0) {
  std::string html = "<div class=wide tabindex=0><table><thead><tr>";
  for (const auto& head : table.header) html += head.empty() ? "<td>" : "<th>" + html_of(head);
  html += "<tbody>";
  for (const auto& row : table.rows) {
    html += "\n<tr><th>" + html_of(row.front().text);
    for (auto cell = row.begin() + 1; cell != row.end(); ++cell) {
      html += most > 0 ? fmt::format("<td style=\"background:rgba(11,92,173,{:.2f})\">",
                                     std::sqrt(number_in(cell->text).value_or(0) / most) / 2)
                       : "<td>";
      html += html_of(cell->text);
    }
  }
  return html + "</table></div>";
}

using Curves = std::map<Mode, std::vector<double>>;  // heights from 0 to 1, evenly spaced
using Marks = std::vector<std::pair<double, std::string>>;

std::string plot_html(const std::string& title, const Curves& curves, const Marks& along, const Marks& up) {
  auto html = fmt::format(
      R"(<figure><figcaption>{0}</figcaption><svg role="img" aria-label="{0}" viewBox="0 0 340 160">)", html_of(title));
  for (const auto& [at, label] : up)
    html += fmt::format(
        R"(<line x1="45" x2="325" y1="{0}" y2="{0}"/><text x="41" y="{0}" dy="3" text-anchor="end">{1}</text>)",
        140 - 130 * at, label);
  for (const auto& [at, label] : along)
    html += fmt::format(R"(<text x="{:.0f}" y="155" text-anchor="middle">{}</text>)", 45 + 280 * at, label);
  for (const auto& [mode, heights] : curves) {
    html += fmt::format("<polyline class={} points=\"", mode_words[static_cast<int>(mode)]);
    for (int i = 0; i < plot_points; ++i)
      html += fmt::format("{:.1f},{:.1f} ", 45 + 280.0 * i / (plot_points - 1),
                          140 - 130 * std::clamp(heights[i], 0.0, 1.0));
    html += "\"/>";
  }
  return html + "</svg></figure>\n";
}

// Plots the share of jobs that waited longer than x. Both axes are logarithmic: 1 to 10^6 s, and 0.01 to 100 %.
std::string waits_html(const Replays& replays) {
  Curves curves;
  for (const auto& [mode, runs] : replays) {
    const auto waits = waits_of(runs.front());
    for (int i = 0; i < plot_points; ++i) {
      const auto longer =
          waits.end() - std::upper_bound(waits.begin(), waits.end(), std::pow(1e6, i / (plot_points - 1.0)));
      curves[mode].push_back(
          longer > 0 ? 1 + std::log10(static_cast<double>(longer) / static_cast<double>(waits.size())) / 4 : 0);
    }
  }
  const auto at = [](double wait_s) { return std::log10(wait_s) / 6; };
  return plot_html("Jobs that wait longer than …", curves,
                   {{0, "1 s"}, {at(60), "1 min"}, {at(3'600), "1 h"}, {at(86'400), "1 day"}},
                   {{0, "0.01 %"}, {0.25, "0.1 %"}, {0.5, "1 %"}, {0.75, "10 %"}, {1, "100 %"}});
}

std::string use_html(const Trace& trace, const Replays& replays, std::size_t site, double length_s) {
  double gpus = 0, cores = 0;
  for (const auto& pool : trace.sites[site].pools)
    (pool.has_accelerators() ? gpus : cores) += static_cast<double>(pool.units());
  const auto step = length_s / plot_points;
  Curves curves;
  for (const auto mode : {Mode::isolated, Mode::federated}) {
    auto& use = curves[mode] = std::vector<double>(plot_points);
    for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
      const auto& job = trace.jobs[i];
      const auto& fate = replays.at(mode).front().fates[i];
      if (!fate.ran()) continue;
      const auto share = gpus > 0 ? job.gpus / gpus : std::max(1.0, job.cpus) / cores;
      for (const auto& part : fate.runs()) {
        for (int at = 0; at < plot_points && part.host == site; ++at)
          use[at] += share * std::max(0.0, std::min((part.start_s + part.run_s) / step, at + 1.0) -
                                               std::max<double>(part.start_s / step, at));
      }
    }
  }
  const auto title =
      fmt::format("{}: {} {}", trace.sites[site].name, gpus > 0 ? gpus : cores, gpus > 0 ? "accelerators" : "cores");
  return plot_html(title, curves,
                   {{0, "0"}, {0.5, client::format_span(length_s / 2)}, {1, client::format_span(length_s)}},
                   {{0, "0"}, {0.5, "50 %"}, {1, "100 %"}});
}

std::string flows_html(const Trace& trace, const Replayed& run) {
  std::map<std::pair<std::size_t, std::size_t>, double> flows;
  double most = 1;
  for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
    if (run.fates[i].ran()) most = std::max(most, ++flows[{trace.jobs[i].home, run.fates[i].host}]);
  }
  client::Table table{.header = {""}};
  for (std::size_t from = 0; from < trace.sites.size(); ++from) {
    table.header.push_back(trace.sites[from].name);
    table.rows.push_back({trace.sites[from].name});
    for (std::size_t to = 0; to < trace.sites.size(); ++to)
      table.rows.back().emplace_back(fmt::to_string(flows[{from, to}]));
  }
  return table_html(table, most);
}

std::string gains_html(const Trace& trace, const Replayed& alone, const Replayed& together) {
  struct Sum {
    double jobs, before, after, gained, lost;
  };
  std::map<std::size_t, Sum> sums;
  for (std::size_t i = 0; i < trace.jobs.size(); ++i) {
    if (!alone.fates[i].ran() || !together.fates[i].ran()) continue;
    const auto before = alone.fates[i].wait_s(), after = together.fates[i].wait_s();
    auto& sum = sums[trace.jobs[i].home];
    sum = {sum.jobs + 1, sum.before + before, sum.after + after, sum.gained + (after < before - noticeable_s),
           sum.lost + (after > before + noticeable_s)};
  }
  client::Table table{.header = {"site", "jobs", "mean wait, isolated", "federated", "jobs that gained", "that lost"}};
  for (const auto& [site, sum] : sums)
    table.rows.push_back({trace.sites[site].name, fmt::to_string(sum.jobs), client::format_span(sum.before / sum.jobs),
                          client::format_span(sum.after / sum.jobs), fmt::to_string(sum.gained),
                          fmt::to_string(sum.lost)});
  return table_html(table);
}

std::string promises_html(const Replays& replays) {
  client::Table table{.header = {"", "over 1 h early", "early", "within 1 min", "late", "over 1 h late"}};
  for (const auto& [mode, runs] : replays) {
    std::size_t counts[5] = {};
    for (const auto& fate : runs.front().fates) {
      const auto delay = fate.start_s - fate.promised_s;
      if (fate.wait_s() > 60) ++counts[(delay > -3'600) + (delay > -60) + (delay > 60) + (delay > 3'600)];
    }
    table.rows.push_back({mode_words[static_cast<int>(mode)]});
    for (const auto count : counts) table.rows.back().emplace_back(std::to_string(count));
  }
  return table_html(table);
}

std::string read_html(const Trace& trace, const Json& read) {
  auto html = "<p>" + html_of(summary_sentence(read)) + "</p>" + table_html(summary_table(read));
  for (const auto& note : warnings_of(trace)) html += "<p>Note: " + html_of(note) + "</p>";
  return html;
}

std::string accounts_html(const Json& figures) {
  constexpr std::size_t users_max = 200;
  std::string html;
  for (const auto& [title, table] :
       tables_of_accounts(figures[static_cast<int>(Mode::federated)], figures[0], users_max))
    html += "<h2>" + html_of(title) + "</h2>" + table_html(table) + "\n";
  return html;
}

}  // namespace

std::string report_html(const Trace& trace, const Replays& replays, const Json& figures, const std::string& method) {
  double length_s = 3'600;
  for (const auto& job : trace.jobs) length_s = std::max(length_s, job.submit_s);
  std::string uses;
  for (std::size_t site = 0; site < trace.sites.size(); ++site) uses += use_html(trace, replays, site, length_s);
  const auto& federated = replays.at(Mode::federated).front();
  return fmt::format(R"({0}<h2>What was read</h2>{9}
<h2>Figures</h2><p>{2}</p>{3}
{10}<h2>Waits</h2><p>{1}</p>{4}
<h2>Who gained, who lost</h2><p>By more than ten minutes, against an isolated site.</p>{5}
<h2>Flows</h2><p>Jobs of the site in each row that ran at the site in each column.</p>{6}
<h2>Utilisation</h2><div class=plots>{7}</div>
<h2>Promises</h2><p>Starts of jobs that waited over a minute, against what their first queue expected.</p>{8}</main>
)",
                     page_head, legend, html_of(method), table_html(table_of(figures)), waits_html(replays),
                     gains_html(trace, replays.at(Mode::isolated).front(), federated), flows_html(trace, federated),
                     uses, promises_html(replays), read_html(trace, figures[0]["read"]), accounts_html(figures));
}

}  // namespace hansa::replay
