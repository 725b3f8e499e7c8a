#include <nlohmann/json.hpp>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/maintenance_text.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string figure(const nlohmann::json& status, const char* field) {
  return std::to_string(static_cast<long long>(number_of(status, field)));
}

Table verdict(const nlohmann::json& status) {
  const bool well = flag_of(status, "well");
  std::size_t errors = 0;
  for (const auto& problem : list_of(status, "problems")) errors += flag_of(problem, "warning") ? 0 : 1;
  const auto site = text_of(status, "site");
  const auto text = well          ? tr("{} is well", site)
                    : errors == 1 ? tr("{} is not well: 1 problem", site)
                                  : tr("{} is not well: {} problems", site, std::to_string(errors));
  return {.header = {}, .rows = {{Cell(text, well ? Colour::good : Colour::bad)}}};
}

Table problems_of(const nlohmann::json& status) {
  Table table{.header = {N_("SINCE"), "", N_("WHAT IS WRONG, AND WHAT TO DO")}, .rows = {}};
  for (const auto& problem : list_of(status, "problems")) {
    const bool warning = flag_of(problem, "warning");
    const auto since = parse_utc(text_of(problem, "since"));
    table.rows.push_back({Cell(since ? show_moment(*since) : "-"),
                          Cell(warning ? tr("warning") : tr("error"), warning ? Colour::waiting : Colour::bad),
                          text_of(problem, "text")});
  }
  return table;
}

std::string backup_text(const nlohmann::json& status) {
  const auto made = parse_utc(text_of(status, "last_backup"));
  if (!made) return "";
  return tr("{}, {} min ago", show_moment(*made),
            std::to_string(std::max<std::int64_t>(0, std::time(nullptr) - static_cast<std::int64_t>(*made)) / 60));
}

Table figures_of(const nlohmann::json& status) {
  Table table;
  const auto add = [&](const char* label, const std::string& text) {
    if (!text.empty()) table.rows.push_back({Cell(tr(label), Colour::faint), Cell(text)});
  };
  for (const auto& line : maintenance_lines(status)) add(N_("maintenance"), line);
  add(N_("other sites"), tr("{} of {} connected", figure(status, "sites_connected"), figure(status, "sites_known")));
  add(N_("jobs from here"),
      tr("{} pending, {} running anywhere", figure(status, "jobs_pending"), figure(status, "jobs_running")));
  add(N_("jobs at this site"),
      tr("{} waiting, {} running", figure(status, "runs_queued_here"), figure(status, "runs_here")));
  add(N_("disk"), tr("{} free", format_bytes(number_of(status, "disk_free_bytes"))));
  add(N_("last backup"), backup_text(status));
  add(N_("version"), text_of(status, "version") + tr(", backend {}", text_of(status, "backend")));
  for (const auto& gap : list_of(status, "not_enforced")) add(N_("not enforced"), text_of(gap, "text"));
  return table;
}

Table denials_of(const nlohmann::json& status) {
  Table table{.header = {N_("GUESTS ARE DENIED"), "", N_("TO CLOSE THE GAP")}, .rows = {}};
  for (const auto& row : list_of(status, "guests")) {
    const bool denied = flag_of(row, "denied");
    table.rows.push_back({text_of(object_of(row, "what"), "text"),
                          Cell(denied ? tr("yes") : tr("no"), denied ? Colour::good : Colour::waiting),
                          text_of(object_of(row, "remedy"), "text")});
  }
  return table;
}

int tries_max_for(const nlohmann::json& status) {
  for (const auto& problem : list_of(status, "problems")) {
    if (text_of(problem, "code") == "trial_running") return 100;
  }
  return flag_of(status, "ready") ? 1 : 20;
}

// Retries while the daemon answers but is not ready yet, so that a status right after its start reports no problem.
auto ask_once_ready(Context& context) {
  for (int tries = 1;; ++tries) {
    auto reply = context.daemon.ask({.target = "/v1/status"});
    if (!reply) return reply;
    if (const auto status = parse_answer(reply->body); !status || tries >= tries_max_for(*status)) return reply;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

}  // namespace

Outcome run_status(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const auto reply = ask_once_ready(context);
  if (!reply && reply.error().kind == ErrorKind::unreachable) {
    return unreachable(tr("{}; look at systemctl status hansad and journalctl -u hansad", reply.error().text));
  }
  if (!reply) return reply.error();
  const auto status = parse_answer(reply->body);
  if (!status) return status.error();
  const int code = flag_of(*status, "well") ? 0 : 1;
  if (args.has("json")) return print(reply->body + "\n"), code;
  print(verdict(*status).text(context.coloured) + "\n");
  const auto problems = problems_of(*status);
  if (!problems.rows.empty()) print(problems.text(context.coloured) + "\n");
  print(figures_of(*status).text(context.coloured));
  if (const auto denials = denials_of(*status); !denials.rows.empty()) print("\n" + denials.text(context.coloured));
  return code;
}

}  // namespace hansa::client
