#include "src/clients/command/submit/withheld_variables.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {

// With --parsable, only a withheld variable that the job's script names is reported.
static void tell_withheld(const std::vector<std::string>& names, const std::string& missed,
                          const SubmitManner& manner) {
  if (names.empty() || manner.quiet || manner.json) return;
  if (!missed.empty())
    remark(tr("warning: the job names the secret {}, which stays on this machine. To send it, {}", missed,
              gateway::how_to_send_secrets(missed)));
  if (manner.parsable || (names.size() == 1 && !missed.empty())) return;
  std::string list;
  for (const auto& name : names) list.append(list.empty() ? "" : ", ").append(name);
  remark(harmless(tr("these variables may be secret, and stay on this machine: {}. To send one, {}", list,
                     gateway::how_to_send_secrets(names.front()))));
}

// This command removes secret variables only for a platform's members. Other users' jobs need their secrets when they
// run at their own site, so for them the daemon removes the secrets when it sends a job to another site.
static Result<Withholding> level_at_client(Daemon& daemon) {
  const auto ask = [&](const char* target) {
    const auto reply = daemon.ask({.target = target});
    return reply ? parse_answer(reply->body) : reply.error();
  };
  const auto version = ask("/v1/version");
  if (!version) return version.error();
  const auto withholds = object_of(*version, "withholds");
  if (!flag_of(withholds, "variables")) return Withholding::nothing;
  const auto me = ask("/v1/me");
  if (!me) return me.error();
  if (!is_platform_user(text_of(*me, "user"))) return Withholding::nothing;
  return flag_of(withholds, "credentials") ? Withholding::credentials : Withholding::secret_names;
}

Status withhold_variables(Daemon& daemon, const Work& work, const SubmitForm& form, nlohmann::ordered_json& job) {
  if (!daemon.address().socket_path.empty()) return success();
  JobPayload payload;
  payload.script = work.script;
  payload.arguments = work.arguments;
  payload.environment = variables_to_send(work, form);
  if (gateway::unnamed_secrets(payload, Withholding::credentials).empty()) return success();
  const auto level = level_at_client(daemon);
  if (!level) return level.error();
  const auto names = gateway::unnamed_secrets(payload, *level);
  for (const auto& name : names) job["environment"].erase(name);
  tell_withheld(names, gateway::secrets_named_by(payload, names), form.manner);
  return success();
}

}  // namespace hansa::client
