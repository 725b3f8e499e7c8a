#include "src/clients/command/verbs/closing.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/guests.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"

namespace hansa::client {
namespace {

void name_cancelled(const nlohmann::json& guests) {
  print(tr("guests cancelled: {}", std::to_string(guests.size())) + "\n" + guests_text(guests));
}

Status cancel_and_name(Daemon& daemon, const Args& args, const nlohmann::json& guests) {
  auto done = cancel_guests(daemon, guests, args.last("reason").value_or(""));
  if (done) name_cancelled(guests);
  return done;
}

// Returns no guests if the daemon does not answer. The caller's next request then fails with the cause.
nlohmann::json running_guests(Daemon& daemon) {
  auto running = nlohmann::json::array();
  const auto guests = list_guests(daemon, "", guests_still_here());
  if (!guests) return running;
  for (const auto& guest : *guests) {
    if (flag_of(guest, "host_is_final")) running.push_back(guest);
  }
  return running;
}

bool is_in_federation(Daemon& daemon) {
  const auto trust = read_json(daemon, "/v1/federation");
  return trust && !text_of(*trust, "federation").empty();
}

// Adds the guests that were cancelled while their origin was disconnected, and whose end it has not yet learnt.
void add_unreported(Daemon& daemon, const std::string& origin, nlohmann::json& guests) {
  const auto cancelled = list_guests(daemon, origin, {.phase = JobPhase::ended, .states = {"CANCELLED"}});
  if (!cancelled) return;
  for (const auto& guest : *cancelled) {
    if (!flag_of(guest, "outputs_home")) guests.push_back(guest);
  }
}

}  // namespace

Status check_guest_options(const Args& args, const char* later_or_never) {
  if (args.has("reason") && !args.has("cancel-guests")) return usage_error(tr("--reason needs --cancel-guests"));
  if (args.has("cancel-guests") && args.has(later_or_never))
    return usage_error(tr("give either --cancel-guests or --{}, not both", later_or_never));
  return success();
}

Status before_closing(Daemon& daemon, const Args& args, const std::string& origin) {
  if (!args.has("cancel-guests")) return success();
  auto guests = list_guests(daemon, origin);
  if (!guests) return guests.error();
  if (auto done = guests->empty() ? success() : cancel_and_name(daemon, args, *guests); !done) return done;
  add_unreported(daemon, origin, *guests);
  // Wait for charges too: the origin may still lack those of guests that ended while it was banned.
  const bool is_told = wait_until_reported(daemon, *guests) && (origin.empty() || wait_until_charged(daemon, origin));
  if (!is_told && !warn_of_absent(daemon, origins_of(*guests)))
    complain(tr("some ends or results have not reached their origin; it gets them when the sites connect again"));
  return success();
}

Outcome after_closing(Daemon& daemon, const Args& args, const std::string& origin, const std::string& advice) {
  const auto guests = list_guests(daemon, origin, guests_still_here());
  if (!guests) return guests.error();
  if (guests->empty()) return 0;
  if (args.has("cancel-guests")) {
    const auto done = cancel_and_name(daemon, args, *guests);
    if (done) warn_of_absent(daemon, origins_of(*guests));
    return done ? Outcome(0) : Outcome(done.error());
  }
  print(tr("guests still here: {}", std::to_string(guests->size())) + "\n" + guests_text(*guests) + advice + "\n");
  return 0;
}

Result<nlohmann::json> cancel_guests_if_asked(Daemon& daemon, const Args& args) {
  auto ids = nlohmann::json::array();
  if (!args.has("cancel-guests")) return ids;
  const auto guests = list_guests(daemon, "", guests_still_here());
  if (!guests) return guests.error();
  const auto done = cancel_guests(daemon, *guests, args.last("reason").value_or(""));
  if (!done) return done.error();
  warn_of_absent(daemon, origins_of(*guests));
  for (const auto& guest : *guests) ids.push_back(text_of(guest, "id"));
  return ids;
}

Outcome print_site_state(Daemon& daemon, const nlohmann::json& cancelled, nlohmann::json answer) {
  const auto guests = list_guests(daemon, "", guests_still_here());
  if (!guests) return guests.error();
  const auto status = read_json(daemon, "/v1/status");
  if (!status) return status.error();
  answer["draining"] = flag_of(*status, "draining");
  for (const auto* field : {"drain", "maintenance"}) answer[field] = status->value(field, nlohmann::json());
  answer["maintenance_windows"] = list_of(*status, "maintenance_windows");
  answer["cancelled"] = cancelled;
  answer["guests"] = nlohmann::json::array();
  const auto ended = cancelled.get<std::set<std::string>>();
  for (const auto& guest : *guests) {
    if (const auto id = text_of(guest, "id"); !ended.contains(id)) answer["guests"].push_back(id);
  }
  print(answer.dump() + "\n");
  return 0;
}

Status leave_federation(Daemon& daemon, const Args& args) {
  const bool cancels = args.has("cancel-guests");
  nlohmann::ordered_json order{{"at_once", args.has("now")}};
  if (cancels) order["cancel_guests"] = true;
  if (const auto reason = args.last("reason")) order["reason"] = *reason;
  const auto running = cancels ? running_guests(daemon) : nlohmann::json::array();
  const auto left = daemon.ask({.method = "POST", .target = "/v1/federation/leave", .json = &order});
  if (!left && !cancels && left.error().kind == ErrorKind::refused && is_in_federation(daemon))
    (void)after_closing(daemon, args, "", advice_while_connected("leave"));
  if (!left) return left.error();
  if (const auto answer = parse_answer(left->body)) report_json(*answer);
  if (!running.empty()) name_cancelled(running);
  auto unreported = nlohmann::json::array();
  if (cancels) add_unreported(daemon, "", unreported);
  if (!unreported.empty())
    complain(tr("some ends or results have not reached their origin; it gets them only if this site joins again"));
  return success();
}

std::string advice_while_connected(const std::string& command) {
  return tr("hansa {} --cancel-guests ends them all, and hansa cancel ID ends one", command);
}

std::string advice_after_ban(const std::string& site) {
  return tr("a banned site learns of no end: its users still read that their jobs run, and their money stays set "
            "aside. To end these guests and tell it, let it connect for a moment:") +
         "\n  hansa ban " + site + " --lift && hansa ban " + site + " --cancel-guests";
}

std::string advice_after_leave() {
  return tr(
      "hansa cancel --guests ends them. Their origins learn of it only if the sites connect again; hansa leave "
      "--cancel-guests tells them before it leaves");
}

}  // namespace hansa::client
