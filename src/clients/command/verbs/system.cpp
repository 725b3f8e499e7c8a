// hansa system: publishes the software of this site's compute nodes, so that its jobs run in it at other sites.
#include <algorithm>
#include <filesystem>

#include "messages/cards.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/interruptions.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/system/node_reading.hpp"
#include "src/clients/command/system/system_preview.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string as_line(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<nlohmann::json> published_systems(Daemon& daemon) {
  auto answer = read_json(daemon, "/v1/system");
  if (answer || answer.error().kind != ErrorKind::not_found) return answer;
  return refusal(tr("this site's daemon is too old to publish its system: upgrade it"));
}

// Without a name it prefers a pool without accelerators, where the job takes no card from anybody.
Result<nlohmann::json> pool_to_read(const nlohmann::json& site, const std::string& name) {
  const auto pools = list_of(site, "pools");
  auto found = std::find_if(pools.begin(), pools.end(), [&](const auto& pool) {
    return name.empty() ? text_of(pool, "model").empty() : text_of(pool, "pool") == name;
  });
  if (found == pools.end() && name.empty()) found = pools.begin();
  if (found == pools.end()) return usage_error({ReasonCode::check_names_no_pool, {{"pool", name}}});
  return *found;
}

// The job is submitted from /, so that no hansa.toml gives it an image or mounts.
Result<std::string> submit_reading(Context& context, const nlohmann::json& site, const nlohmann::json& pool,
                                   const nlohmann::json& order) {
  const auto name = text_of(pool, "pool");
  std::vector<std::pair<std::string, std::string>> options{
      {"sites", text_of(site, "site")}, {"pool", name}, {"gpu", name}, {"export", "NONE"}};
  constexpr double usual_s = 12 * 3'600;
  const auto most_s = number_of(pool, "time_limit_max_s");
  options.emplace_back("time",
                       std::to_string(static_cast<int>(most_s > 0 ? std::min(most_s, usual_s) : usual_s)) + "s");
  std::error_code ignored;
  std::filesystem::current_path("/", ignored);
  return submit_quietly(
      context, {.script = "", .arguments = {"hansa", "system", "read", order.dump()}, .default_name = "hansa-system"},
      options);
}

Result<nlohmann::json> result_of_reading(Daemon& daemon, const std::string& id) {
  const Interruptions interruptions;
  for (int pause_ms = 20;; pause_ms = std::min(2 * pause_ms, 1'000)) {
    const auto job = read_json(daemon, "/v1/jobs/" + id);
    if (!job) return job.error();
    if (!object_of(*job, "outcome").empty()) break;
    if (!interruptions.came_within(pause_ms)) continue;
    static_cast<void>(daemon.ask({.method = "POST", .target = "/v1/jobs/" + id + "/cancel"}));
    return refusal(tr("nothing was published"));
  }
  const auto log = daemon.ask({.target = "/v1/jobs/" + id + "/logs?wait=30"});
  if (!log) return log.error();
  const auto begin = std::min(log->body.rfind("{\"preview\":"), log->body.size());
  auto result = nlohmann::json::parse(log->body.substr(begin, log->body.find('\n', begin) - begin), nullptr, false);
  if (result.is_object()) return result;
  return internal_error(tr("the job could not read its node, so nothing was published: see hansa logs {}", id));
}

Result<nlohmann::json> read_a_node(Context& context, const std::string& pool_name, const nlohmann::json& rules) {
  const auto site = own_site(known_sites(context.daemon));
  const auto pool = pool_to_read(site, pool_name);
  if (!pool) return pool.error();
  const auto id = submit_reading(context, site, *pool,
                                 {{"pool", pool_name},
                                  {"read_in", text_of(*pool, "pool")},
                                  {"kept_paths", list_of(rules, "kept_paths")},
                                  {"kept_modules", list_of(rules, "kept_modules")}});
  if (!id) return id.error();
  remark(tr("the job {} reads a node of the pool {}; nothing leaves this site yet", *id, text_of(*pool, "pool")));
  return result_of_reading(context.daemon, *id);
}

bool agrees_to_publish(const Context& context, bool may_ask) {
  if (std::ranges::count(context.all, "--yes") > 0) return true;
  if (!may_ask || !is_at_terminal()) return false;
  flush_output();
  std::fputs(tr("A site that has got a copy can keep it. Publish? [y/N] ").c_str(), stderr);
  return reads_yes();
}

Outcome publish_this_system(Context& context, const Args& args, const std::string& pool) {
  const auto rules = published_systems(context.daemon);
  if (!rules) return rules.error();
  if (!rules->contains("sites")) return refusal(tr("only an operator may publish the site's system"));
  const auto read = read_a_node(context, pool, *rules);
  if (!read) return read.error();
  auto preview = object_of(*read, "preview");
  for (const auto* list : {"sites", "regions"}) preview[list] = list_of(*rules, list);
  if (!args.has("json")) print(preview_text(preview));
  if (!agrees_to_publish(context, !args.has("json"))) {
    if (args.has("json")) return print(as_line(preview)), 0;
    return refusal(tr("nothing was changed; to agree, run this again with --yes"));
  }
  const nlohmann::ordered_json publication = object_of(*read, "publication");
  const auto reply = context.daemon.ask({.method = "PUT", .target = "/v1/system", .json = &publication});
  const auto published = reply ? parse_answer(reply->body) : reply.error();
  if (!published) return published.error();
  preview["version"] = (*published)["version"];
  print(args.has("json")
            ? as_line(preview)
            : tr("Version {} is published. New jobs run in it at other sites.\n", text_of(*published, "version")));
  return 0;
}

Outcome list_published_systems(Context& context, const Args& args) {
  const auto answer = published_systems(context.daemon);
  if (!answer) return answer.error();
  if (args.has("json")) return print(as_line(*answer)), 0;
  Table table{.header = {N_("POOL"), N_("VERSION"), N_("PUBLISHED"), N_("ARCH"), N_("SIZE")}, .rows = {}};
  for (const auto& each : list_of(*answer, "systems")) {
    const auto pool = text_of(each, "pool");
    table.rows.push_back({pool.empty() ? "*" : pool, Cell::number(text_of(each, "version")),
                          show_time(text_of(each, "published")), text_of(each, "architecture"),
                          Cell::number(format_bytes(number_of(each, "bytes")))});
  }
  print(table.text(context.coloured));
  const auto status = read_json(context.daemon, "/v1/status");
  if (!status) return 0;  // the list is complete without the warning
  for (const auto& problem : list_of(*status, "problems")) {
    if (text_of(problem, "code") == "system_holds_kept") remark(text_of(problem, "text"));
  }
  return 0;
}

Outcome withdraw_published_system(Context& context, const Args& args, const std::string& pool) {
  const auto reply = context.daemon.ask({.method = "DELETE", .target = "/v1/system?pool=" + escape(pool)});
  if (!reply) return reply.error();
  print(args.has("json") ? as_line({{"withdrawn", true}})
                         : tr("The system is withdrawn. Hosts keep their cached copies until they need the room.\n"));
  return 0;
}

}  // namespace

// The action `read` is what the job of `publish` runs.
Outcome run_system(Context& context, const Args& args) {
  const auto action = args.words.empty() || args.words.size() > 2 ? "" : args.words[0];
  const auto word = args.words.size() == 2 ? args.words[1] : "";
  if (action == "publish") return publish_this_system(context, args, word);
  if (action == "list" && word.empty()) return list_published_systems(context, args);
  if (action == "withdraw") return withdraw_published_system(context, args, word);
  if (action != "read" || word.empty())
    return usage_error(tr("write system publish [POOL], system list or system withdraw [POOL]"));
  const auto read = read_this_node(context.daemon, nlohmann::json::parse(word, nullptr, false));
  return read ? Outcome((print(as_line(*read)), 0)) : read.error();
}

}  // namespace hansa::client
