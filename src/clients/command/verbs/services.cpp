#include <format>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/submit/service_text.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string whole_number(const nlohmann::json& object, const char* field) {
  return std::format("{:.0f}", number_of(object, field));
}

std::vector<Cell> service_row(const nlohmann::json& service) {
  const auto known = [&](const char* field, const std::string& text) {
    return Cell::number(service.contains(field) ? text : "-");
  };
  return {text_of(service, "name"),
          Cell::number(whole_number(service, "replicas_ready") + "/" + whole_number(service, "replicas_wanted")),
          Cell::number(whole_number(service, "requests")),
          Cell::number(whole_number(service, "errors")),
          known("delay_s", std::format("{:.0f} ms", number_of(service, "delay_s") * 1'000)),
          known("day_cost", money_of(object_of(service, "day_cost"), "amount")),
          known("days_left", std::format("{:.1f}", number_of(service, "days_left"))),
          text_of(service, "address")};
}

void print_services(const Context& context, const Args& args, const nlohmann::json& services) {
  Table table{.header = {N_("NAME"), N_("READY"), N_("REQUESTS"), N_("ERRORS"), N_("DELAY"), N_("COST/DAY"),
                         N_("DAYS LEFT"), N_("ADDRESS")},
              .rows = {}};
  const bool has_others = !std::ranges::all_of(services, [](const auto& each) { return flag_of(each, "is_own"); });
  if (has_others) table.header.insert(table.header.end(), {N_("USER"), N_("JOB")});
  const bool has_refusals =
      std::ranges::any_of(services, [](const auto& each) { return number_of(each, "refusals") > 0; });
  if (has_refusals) table.header.emplace_back(N_("REFUSED"));
  if (args.has("noheader")) table.header.clear();
  for (const auto& service : services) {
    auto& row = table.rows.emplace_back(service_row(service));
    if (has_others) row.insert(row.end(), {text_of(service, "user"), text_of(service, "job")});
    if (has_refusals) row.push_back(Cell::number(whole_number(service, "refusals")));
    const auto name = text_of(service, "name");
    if (flag_of(service, "is_updating"))
      remark(tr("{} is being updated. To go back without losing a request, submit its earlier version again", name));
    for (const auto& problem : list_of(service, "problems")) remark(name + ": " + text_of(problem, "text"));
  }
  print(table.text(context.coloured));
}

void print_replicas(const Context& context, const nlohmann::json& service) {
  Table table{.header = {N_("REPLICA"), N_("SITE"), N_("STATE"), N_("OPEN REQUESTS"), ""}, .rows = {}};
  for (const auto& replica : list_of(service, "replicas")) {
    auto why = text_of(object_of(replica, "reason"), "text");
    if (why.empty() && flag_of(replica, "is_of_older_version")) why = tr("of the older version");
    table.rows.push_back({text_of(replica, "job"), text_of(replica, "site"), text_of(replica, "state"),
                          Cell::number(whole_number(replica, "open_requests")), why});
  }
  print("\n" + table.text(context.coloured) + "\n" +
        curl_line(text_of(service, "address"), text_of(service, "health_path")) + "\n");
}

// A key that was revoked has no name any more.
void print_keys(Context& context, const nlohmann::json& service) {
  const auto known = read_json(context.daemon, "/v1/service-keys");
  std::map<std::string, std::string> names;
  for (const auto& key : known ? list_of(*known, "keys") : nlohmann::json::array())
    names[text_of(key, "id")] = text_of(key, "name");
  Table table{.header = {N_("KEY"), N_("NAME"), N_("REQUESTS"), N_("ERRORS"), N_("REFUSED")}, .rows = {}};
  for (const auto& key : list_of(service, "keys")) {
    table.rows.push_back({text_of(key, "id"), names[text_of(key, "id")], Cell::number(whole_number(key, "requests")),
                          Cell::number(whole_number(key, "errors")), Cell::number(whole_number(key, "refusals"))});
  }
  if (!table.rows.empty()) print("\n" + table.text(context.coloured));
}

Outcome list_services(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, "/v1/services");
  if (!all) return all.error();
  if (args.has("json")) return print(all->dump() + "\n"), 0;
  const auto services = list_of(*all, "services");
  print_services(context, args, services);
  if (!services.empty() && !args.has("noheader"))
    print("\n" + curl_line(text_of(services.front(), "address"), text_of(services.front(), "health_path")) + "\n");
  return 0;
}

Outcome show_service(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, "/v1/services");
  if (!all) return all.error();
  for (const auto& service : list_of(*all, "services")) {
    if (text_of(service, "name") != args.words[1] || !flag_of(service, "is_own")) continue;
    if (args.has("json")) return print(service.dump() + "\n"), 0;
    print_services(context, args, nlohmann::json::array({service}));
    print_keys(context, service);
    print_replicas(context, service);
    return 0;
  }
  return not_found(tr("you have no running service {}: hansa services shows yours", args.words[1]));
}

Outcome change_service(Context& context, const Args& args, const nlohmann::ordered_json& body) {
  const auto target = "/v1/services/" + escape(args.words[1]) + "/" + args.words[0];
  const auto reply = context.daemon.ask({.method = "POST", .target = target, .json = &body});
  if (!reply) return reply.error();
  if (args.has("json")) print(reply->body + "\n");
  return 0;
}

}  // namespace

Outcome run_services(Context& context, const Args& args) {
  const auto is = [&](const char* action, std::size_t words) {
    return args.words.size() == words && args.words[0] == action;
  };
  if (args.words.empty() || is("list", 1)) return list_services(context, args);
  if (is("show", 2)) return show_service(context, args);
  if (is("stop", 2)) return change_service(context, args, nlohmann::ordered_json::object());
  if (!is("resize", 3)) return usage_error(tr("write services list, show NAME, resize NAME REPLICAS or stop NAME"));
  const auto replicas = parse_count(args.words[2]);
  if (!replicas) return replicas.error();
  return change_service(context, args, {{"replicas", *replicas}});
}

}  // namespace hansa::client
