#include <cstdlib>
#include <ctime>
#include <format>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/submit/quote_table.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/restored_workspace.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/machine_defaults.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string machine_time_left(const nlohmann::json& machine) {
  const auto stop = parse_utc(text_of(machine, "stops_at"));
  return stop ? format_elapsed(std::max(0.0, *stop - static_cast<double>(std::time(nullptr)))) : "-";
}

std::vector<Cell> machine_row(const nlohmann::json& machine) {
  const auto job = object_of(machine, "job");
  const auto options = object_of(machine, "options");
  const auto cost = object_of(job, "cost");
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
  const auto model = text_of(options, "gpu");
  const auto count = text_of(options, "gpus");
  return {text_of(machine, "name"),
          text_of(machine, "state"),
          or_dash(count == "0" ? "" : model + (model.empty() || count.empty() ? "" : ":") + count),
          or_dash(text_of(options, "image")),
          or_dash(text_of(job, "id")),
          or_dash(text_of(job, "host")),
          Cell::number(machine_time_left(machine)),
          Cell::number(or_dash(money_of(cost, "amount")))};
}

void warn_of_unsaved_files(const nlohmann::json& machine) {
  if (!machine.contains("unsaved_job")) return;
  remark(
      tr("the latest changes of {} could not be saved, so it has older files. They are still at its host: "
         "hansa fetch --from-host --only .hansa-workspace/home {}",
         text_of(machine, "name"), text_of(machine, "unsaved_job")));
}

Outcome print_machines(const Context& context, const Args& args, const nlohmann::json& machines) {
  Table table{
      .header = {N_("NAME"), N_("STATE"), N_("CARD"), N_("IMAGE"), N_("JOB"), N_("HOST"), N_("TIME LEFT"), N_("COST")},
      .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& machine : machines) {
    table.rows.push_back(machine_row(machine));
    if (machine.contains("problem"))
      remark(tr("the latest save of {} failed: {}", text_of(machine, "name"), text_of(machine, "problem")));
    warn_of_unsaved_files(machine);
    if (machine.contains("restored"))
      remark(restored_workspace_text(text_of(machine, "name"), object_of(machine, "restored")));
    const auto job = object_of(machine, "job");
    if (text_of(job, "state") == "PENDING" && text_of(job, "reason_code") != "bidding")
      remark(tr("{} waits as {}: hansa why {} says more", text_of(machine, "name"), text_of(job, "reason"),
                text_of(job, "id")));
  }
  print(table.text(context.coloured));
  return 0;
}

Outcome list_machines(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, "/v1/machines");
  if (!all) return all.error();
  if (args.has("json")) return print(all->dump() + "\n"), 0;
  return print_machines(context, args, list_of(*all, "machines"));
}

Outcome list_machine_images(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, "/v1/images");
  if (!all) return all.error();
  if (args.has("json")) return print(all->dump() + "\n"), 0;
  Table table{.header = {N_("IMAGE"), N_("TITLE")}, .rows = {}};
  if (args.has("noheader")) table.header.clear();
  const auto* language = language_of_terminal() == Language::zh ? "zh" : "en";
  for (const auto& image : list_of(*all, "listed"))
    table.rows.push_back({"listed:" + text_of(image, "name"), text_of(object_of(image, "title"), language)});
  for (const auto& image : list_of(*all, "images")) table.rows.push_back({"saved:" + text_of(image, "name"), "-"});
  print(table.text(context.coloured));
  return 0;
}

Result<nlohmann::json> find_machine(Context& context, const std::string& name) {
  const auto all = read_json(context.daemon, "/v1/machines");
  if (!all) return all.error();
  for (const auto& machine : list_of(*all, "machines")) {
    if (text_of(machine, "name") == name) return machine;
  }
  return not_found(tr("you have no development machine {}: hansa machine create makes one", name));
}

Result<nlohmann::json> post_to_machine(Context& context, const Args& args, const char* act,
                                       const nlohmann::ordered_json& body) {
  const auto target = "/v1/machines/" + escape(args.words[1]) + "/" + act;
  const auto reply = context.daemon.ask({.method = "POST", .target = target, .json = &body});
  return reply ? parse_answer(reply->body) : reply.error();
}

Outcome show_changed(const Context& context, const Args& args, const Result<nlohmann::json>& machine) {
  if (!machine) return machine.error();
  if (args.has("json")) return print(machine->dump() + "\n"), 0;
  return print_machines(context, args, nlohmann::json::array({*machine}));
}

// The value "none" removes a setting that the development machine remembers.
nlohmann::ordered_json start_request_of(Context& context, const Args& args) {
  nlohmann::ordered_json request{{"options", nlohmann::ordered_json::object()}, {"restart", args.has("restart")}};
  if (args.has("dataset")) request["datasets"] = nlohmann::ordered_json::array();
  for (const auto& [name, value] : args.given) {
    if (value.empty()) continue;  // a flag
    if (name != "dataset") request["options"][name] = value == "none" ? "" : value;
    if (name == "dataset" && value != "none") request["datasets"].push_back(value);
  }
  if (args.last("gpu") == "none") request["options"]["gpus"] = "0";
  if (args.words[0] == "create") {
    const auto known = [&](const char* target) {
      const auto answer = read_json(context.daemon, target);
      return answer ? *answer : nlohmann::json::object();
    };
    add_machine_defaults(request["options"], known("/v1/sites"), known("/v1/images"));
  }
  return request;
}

Outcome quote_machine(Context& context, const Args& args) {
  const auto answer = post_to_machine(context, args, "start?test_only=1", start_request_of(context, args));
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  auto shown = print_costs(object_of(*answer, "for_time").dump(), 1, context.coloured);
  for (const auto& offer : list_of(object_of(*answer, "for_limit"), "quotes")) {
    print(tr("the machine can be extended to {} in all, which costs at most {}\n",
             format_elapsed(number_of(*answer, "limit_s")), money_of(offer, "at_most")));
  }
  return shown;
}

// Caps the job's cost at the quoted one, so that no dearer site takes it. The 2 % allow for prices that vary by hour.
nlohmann::ordered_json held_to(const nlohmann::json& quotes, nlohmann::ordered_json request) {
  constexpr double margin = 1.02;
  request["limit_s"] = static_cast<std::uint64_t>(number_of(quotes, "limit_s"));
  for (const auto& offer : list_of(object_of(quotes, "for_limit"), "quotes")) {
    if (const auto most = std::strtod(text_of(offer, "at_most").c_str(), nullptr); most > 0)
      request["max_run_cost"] = std::format("{:.6f}", most * margin);
  }
  return request;
}

void tell_price(const nlohmann::json& quotes) {
  for (const auto& offer : list_of(object_of(quotes, "for_time"), "quotes")) {
    if (offer.value("chosen", false) && !money_of(offer, "at_most").empty())
      remark(tr("at {}, that time costs at most {}", text_of(offer, "site"), money_of(offer, "at_most")));
  }
}

Outcome start_machine(Context& context, const Args& args) {
  const auto before = find_machine(context, args.words[1]);
  const bool creates = args.words[0] == "create";
  if (!before && (!creates || before.error().kind != ErrorKind::not_found)) return before.error();
  if (before && creates)
    return refusal(tr("you have a machine {} already: hansa machine start starts it", args.words[1]));
  if (args.has("test-only")) return quote_machine(context, args);
  const auto request = start_request_of(context, args);
  const auto quotes = post_to_machine(context, args, "start?test_only=1", request);
  if (!quotes) return quotes.error();
  const auto machine = post_to_machine(context, args, "start", held_to(*quotes, request));
  if (machine && !args.has("json")) {
    const auto job = object_of(*machine, "job");
    remark(tr("the machine stops {} after its start, and can be extended to {}. Enter it with hansa shell {}",
              format_elapsed(number_of(*machine, "time_s")), format_elapsed(number_of(job, "time_limit_s")),
              text_of(job, "id")));
    tell_price(*quotes);
  }
  return show_changed(context, args, machine);
}

Outcome extend_machine(Context& context, const Args& args) {
  const auto more_s = parse_time(args.words[2]);
  if (!more_s) return more_s.error();
  return show_changed(context, args, post_to_machine(context, args, "time", {{"more_s", *more_s}}));
}

Outcome remove_machine(Context& context, const std::string& name) {
  if (const auto machine = find_machine(context, name); !machine) return machine.error();
  const auto reply = context.daemon.ask({.method = "DELETE", .target = "/v1/workspaces/" + escape(name)});
  return reply ? Outcome(0) : reply.error();
}

}  // namespace

Outcome run_machine(Context& context, const Args& args) {
  const auto is = [&](const char* action, std::size_t words) {
    return args.words.size() == words && args.words[0] == action;
  };
  if (is("create", 2) || is("start", 2)) return start_machine(context, args);
  const auto is_of_start = [](const auto& option) { return option.first != "json" && option.first != "noheader"; };
  if (const auto other = std::ranges::find_if(args.given, is_of_start); other != args.given.end())
    return usage_error(tr("only machine create and machine start take --{}", other->first));
  if (args.words.empty() || is("list", 1)) return list_machines(context, args);
  if (is("images", 1)) return list_machine_images(context, args);
  if (is("stop", 2))
    return show_changed(context, args, post_to_machine(context, args, "stop", nlohmann::ordered_json::object()));
  if (is("extend", 3)) return extend_machine(context, args);
  if (is("remove", 2)) return remove_machine(context, args.words[1]);
  return usage_error(
      tr("write machine list, images, create NAME, start NAME, stop NAME, extend NAME TIME or remove NAME"));
}

}  // namespace hansa::client
