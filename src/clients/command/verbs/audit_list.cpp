#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// The daemon searches a bounded part of the log from its end, and says where to go on. An empty page is not the end.
Result<nlohmann::json> read_audit_lines(Daemon& daemon, ListedPeriod period) {
  if (period.until_ms > 1) --period.until_ms;  // /v1/audit includes the period's end, and ListedPeriod does not
  auto lines = nlohmann::json::array();
  std::string before;
  do {
    const auto page =
        read_json(daemon, "/v1/audit?limit=1000" + period.query() + (before.empty() ? "" : "&before=" + before));
    if (!page) return page.error();
    for (auto& line : list_of(*page, "lines")) lines.push_back(std::move(line));
    before = text_of(*page, "before");
  } while (!before.empty());
  std::reverse(lines.begin(), lines.end());
  return lines;
}

std::vector<Cell> audit_row(const nlohmann::json& line) {
  const auto count = text_of(line, "count");
  return {show_time(text_of(line, "at")),
          text_of(line, "act"),
          text_of(line, "actor"),
          text_of(line, "subject"),
          flag_of(line, "allowed") ? Cell(tr("yes")) : Cell(tr("no"), Colour::bad),
          Cell::number(count.empty() ? "1" : count),
          text_of(line, "text")};
}

}  // namespace

Outcome run_audit_list(Context& context, const Args& args) {
  const auto period = period_of(args);
  const auto lines = period ? read_audit_lines(context.daemon, *period) : period.error();
  if (!lines) return lines.error();
  if (args.has("json")) return print(nlohmann::json{{"lines", *lines}}.dump() + "\n"), 0;
  Table table{
      .header = {N_("WRITTEN"), N_("ACT"), N_("ACTOR"), N_("SUBJECT"), N_("ALLOWED"), N_("COUNT"), N_("REASON")},
      .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& line : *lines) table.rows.push_back(audit_row(line));
  print(table.text(context.coloured));
  return 0;
}

}  // namespace hansa::client
