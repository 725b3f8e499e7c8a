#include "src/client/verbs/closing.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/client/jobs/guests.hpp"

namespace hansa::client {
namespace {

Status cancel_and_name(Daemon& daemon, const Args& args, const nlohmann::json& guests) {
  auto done = cancel_guests(daemon, guests, {.reason = args.last("reason").value_or("")});
  if (done) print(tr("guests cancelled: {}", std::to_string(guests.size())) + "\n" + guests_text(guests));
  return done;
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
  const auto guests = list_guests(daemon, origin);
  if (!guests) return guests.error();
  if (guests->empty()) return success();
  if (auto done = cancel_and_name(daemon, args, *guests); !done) return done;
  if (!wait_until_reported(daemon, *guests))
    complain(tr("some ends or results have not reached their origin; it gets them when the sites connect again"));
  return success();
}

Outcome after_closing(Daemon& daemon, const Args& args, const std::string& origin) {
  const auto guests = list_guests(daemon, origin, "&state=PENDING,CONFIGURING,RUNNING,UNKNOWN");
  if (!guests) return guests.error();
  if (guests->empty()) return 0;
  if (args.has("cancel-guests")) {
    const auto done = cancel_and_name(daemon, args, *guests);
    return done ? Outcome(0) : Outcome(done.error());
  }
  print(tr("guests still here: {}; hansa cancel ID ends one, hansa cancel --guests ends those of all sites",
           std::to_string(guests->size())) +
        "\n" + guests_text(*guests));
  return 0;
}

}  // namespace hansa::client
