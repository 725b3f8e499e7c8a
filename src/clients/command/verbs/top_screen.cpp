#include "src/clients/command/verbs/top_screen.hpp"

#include <unistd.h>

#include <algorithm>
#include <map>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/job_pages.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

Result<nlohmann::json> ask_for_top(Daemon& daemon, const std::string& target) {
  const auto reply = daemon.ask({.target = target});
  return reply ? parse_answer(reply->body) : reply.error();
}

// An isolated site marks no peer as failed, so a peer that is "alive" but not connected is shown as "no link".
std::string state_in_top(const nlohmann::json& site) {
  const auto state = text_of(site, "state");
  return state == "alive" && !flag_of(site, "self") && !flag_of(site, "connected") ? "no link" : state;
}

// The free and the total number of units, by model.
struct FreeUnits : std::map<std::string, std::pair<std::int64_t, std::int64_t>> {
  void add(const nlohmann::json& site) {
    if (state_in_top(site) != "alive" || flag_of(site, "is_centre")) return;
    for (const auto& pool : list_of(site, "pools")) add_units(pool);
  }
  void add_units(const nlohmann::json& row) {
    auto& [free, all] = (*this)[text_of(row, "model").empty() ? "cpu" : text_of(row, "model")];
    free += static_cast<std::int64_t>(number_of(row, "units_free"));
    all += static_cast<std::int64_t>(number_of(row, "units"));
  }
  std::string text() const {
    std::string line;
    for (const auto& [model, units] : *this)
      line += model + " " + std::to_string(units.first) + "/" + std::to_string(units.second) + "  ";
    return line;
  }
};

std::string passed_in_top(const nlohmann::json& centre) {
  const auto passed = object_of(centre, "passed");
  const auto kind = flag_of(centre, "is_outer") ? tr("(outer centre)") : tr("(centre)");
  if (passed.empty()) return kind;
  return kind + " " + tr("runs: {} sent out, {} taken in", text_of(passed, "outward"), text_of(passed, "inward"));
}

Table top_sites(nlohmann::json sites, std::size_t first, std::size_t count) {
  const auto rank = [](const auto& site) { return std::pair(!flag_of(site, "self"), state_in_top(site) == "alive"); };
  std::stable_sort(sites.begin(), sites.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  Table table{.header = {N_("SITE"), N_("STATE"), N_("FREE")}};
  for (auto at = first; at < std::min(sites.size(), first + count); ++at) {
    const auto state = state_in_top(sites[at]);
    FreeUnits free;
    free.add(sites[at]);
    table.rows.push_back({text_of(sites[at], "site") + " " + text_of(sites[at], "title"),
                          Cell(state, colour_of_state(state)),
                          flag_of(sites[at], "is_centre") ? passed_in_top(sites[at]) : free.text()});
  }
  return table;
}

Table top_jobs(const nlohmann::json& jobs, bool is_narrow) {
  Table table{.header = {N_("JOBID"), N_("STATE"), N_("NAME"), N_("USER"), N_("SITE"), N_("REASON")}};
  const auto narrow = [&](auto& row) {
    if (is_narrow) row.erase(row.begin() + 2, row.begin() + 4);
  };
  narrow(table.header);
  for (const auto& job : jobs) {
    const auto state = text_of(job, "state");
    table.rows.push_back({text_of(job, "id"), Cell(state, colour_of_state(state)), text_of(job, "name"),
                          text_of(job, "user"), place_of_job(job),
                          text_of(job, "reason") + " " + show_time(text_of(job, "expected_start"), "")});
    narrow(table.rows.back());
  }
  return table;
}

void add_to_screen(Table table, std::size_t column_width_max, TopScreen& screen) {
  auto& rows = table.rows;
  rows.emplace(rows.begin());
  for (const auto& head : table.header) rows.front().emplace_back(tr(head), Colour::faint);
  for (std::size_t column = 0; column + 1 < table.header.size(); ++column) {
    std::size_t width = 0;
    for (auto& row : rows) {
      row[column].text = cut_to_width(harmless(row[column].text), column_width_max);
      width = std::max(width, shown_width(row[column].text));
    }
    for (auto& row : rows) row[column].text.append(width + 2 - shown_width(row[column].text), ' ');
  }
  screen.lines.emplace_back();
  screen.lines.insert(screen.lines.end(), rows.begin(), rows.end());
}

TopScreen top_summary(const nlohmann::json& status, const nlohmann::json& known) {
  FreeUnits free, elsewhere;
  for (const auto& site : list_of(known, "sites")) free.add(site);
  for (const auto& region : list_of(known, "other_regions")) elsewhere.add_units(region);
  TopScreen screen;
  screen.lines.push_back(
      {Cell(text_of(status, "site") + "  ", flag_of(status, "well") ? Colour::good : Colour::bad),
       tr("{} pending, {} running anywhere", text_of(status, "jobs_pending"), text_of(status, "jobs_running"))});
  screen.lines.push_back({Cell(tr("FREE") + "  ", Colour::faint), free.text()});
  if (!elsewhere.empty()) screen.lines.push_back({Cell(tr("OTHER REGIONS") + "  ", Colour::faint), elsewhere.text()});
  if (const auto problems = list_of(status, "problems"); !problems.empty())
    screen.lines.push_back({Cell(text_of(problems[0], "text"), Colour::bad)});
  return screen;
}

}  // namespace

Result<TopScreen> read_top_screen(Daemon& daemon, const TopView& view) {
  const auto status = ask_for_top(daemon, "/v1/status");
  const auto known = status ? ask_for_top(daemon, "/v1/sites") : status;
  if (!known) return known.error();
  const auto sites = list_of(*known, "sites");
  auto screen = top_summary(*status, *known);
  const auto room = [&] { return std::max(view.height, screen.lines.size() + 4) - screen.lines.size() - 3; };
  const auto column_width_max = std::max<std::size_t>(20, view.width / 3);
  if (view.part == TopView::Part::sites) {
    screen.first_row_max = sites.size() - std::min(sites.size(), room());
    add_to_screen(top_sites(sites, view.first_row, room()), column_width_max, screen);
    return screen;
  }
  if (view.part == TopView::Part::both) add_to_screen(top_sites(sites, 0, room() / 2), column_width_max, screen);
  const auto me = view.only_own ? ask_for_top(daemon, "/v1/me") : nlohmann::json();
  if (!me) return me.error();
  JobSelector selector{.folds_arrays = true};
  if (view.only_own) selector.users = {text_of(*me, "user")};
  const auto rows = "&order=attention&limit=" + std::to_string(room()) + "&offset=" + std::to_string(view.first_row);
  const auto page = read_job_page(daemon, selector_query(selector) + rows,
                                  "id,state,name,user,host,region_behind,reason,expected_start");
  if (!page) return page.error();
  screen.first_row_max = page->total - std::min(page->total, room());
  add_to_screen(top_jobs(page->jobs, view.width < 70), column_width_max, screen);
  return screen;
}

Cell top_footer(double age_s) {
  if (age_s < 3) return {tr("q quit  Tab view  m mine  arrows scroll"), Colour::faint};
  return {tr("no answer; as of {} s ago; q quits", std::to_string(static_cast<int>(age_s))), Colour::bad};
}

Outcome run_top(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  if (isatty(STDIN_FILENO) == 0 || isatty(STDOUT_FILENO) == 0)
    return usage_error(tr("this needs a terminal: use ssh -t, or hansa queue and hansa sites"));
  if (const auto status = ask_for_top(context.daemon, "/v1/status"); !status) return status.error();
  return run_helper({}, "hansa-top");
}

}  // namespace hansa::client
