// hansa reload: makes the daemon read its configuration files again, and reports whether it accepted them.
#include <nlohmann/json.hpp>
#include <optional>

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/verbs/older_daemon.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

Error why_not_reloaded(Daemon& daemon, const Error& error) {
  // The mistake is in a file and not in the command line, so the exit code is that of a refusal.
  if (error.kind == ErrorKind::usage) return refusal(error.text);
  const auto older = error.kind == ErrorKind::not_found ? version_before_0_6(daemon) : std::nullopt;
  if (!older) return error;
  return refusal(
      tr("the daemon has the older version {}, which lacks hansa reload: send hansad the signal SIGHUP and "
         "read its log, or upgrade and restart it",
         *older));
}

}  // namespace

Outcome run_reload(Context& context, const Args& args) {
  if (args.words.size() > 1) return usage_error(tr("unexpected argument '{}'", args.words.back()));
  if (!args.words.empty()) return run_helper({"--reload", args.words.front(), args.has("json") ? "--json" : "--"});
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/site/reload"});
  if (!reply) return why_not_reloaded(context.daemon, reply.error());
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  for (const auto& warning : list_of(*answer, "warnings")) complain(tr("warning: {}", text_of(warning, "text")));
  std::string keys;
  for (const auto& key : list_of(*answer, "restart_needed")) {
    if (key.is_string()) keys += (keys.empty() ? "" : ", ") + key.get<std::string>();
  }
  print(keys.empty() ? tr("the configuration and the policy are in force\n")
                     : tr("the policy is in force, but these changes await a restart of the daemon: {}\n", keys));
  return 0;
}

}  // namespace hansa::client
