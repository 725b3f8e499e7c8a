#include <sys/stat.h>

#include "hansa/types/dataset_choice.hpp"
#include "messages/sessions.hpp"
#include "src/clients/command/files/volume_copy.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/restored_workspace.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

Outcome list_own_workspaces(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, args.has("all") ? "/v1/workspaces?all=true" : "/v1/workspaces");
  if (!all) return all.error();
  if (args.has("json")) return print(all->dump() + "\n"), 0;
  Table table{.header = {N_("NAME"), N_("VERSION"), N_("OWNER"), N_("SIZE"), N_("FILES"), N_("ADDED"), N_("USED BY")},
              .rows = {}};
  if (args.has("all")) table.header.emplace_back(N_("PERSON"));
  if (args.has("noheader")) table.header.clear();
  for (const auto& each : list_of(*all, "workspaces")) {
    table.rows.push_back({text_of(each, "name"), Cell::number(text_of(each, "version")), text_of(each, "owner"),
                          Cell::number(format_bytes(number_of(each, "bytes"))), Cell::number(text_of(each, "files")),
                          show_time(text_of(each, "added")), each.contains("job") ? text_of(each, "job") : "-"});
    if (args.has("all"))
      table.rows.back().emplace_back(each.contains("owner_name") ? text_of(each, "owner_name") : "-");
    if (flag_of(each, "restored")) remark(restored_workspace_text(text_of(each, "name"), each));
    if (each.contains("problem"))
      remark(tr("the latest save of {} failed: {}", text_of(each, "name"), text_of(each, "problem")));
  }
  print(table.text(context.coloured));
  return 0;
}

// Filters by owner, because an operator's list has the workspaces of all users.
Outcome get_own_workspace(Context& context, const Args& args) {
  const auto me = read_json(context.daemon, "/v1/me");
  const auto all = me ? read_json(context.daemon, "/v1/workspaces") : me;
  if (!all) return all.error();
  const auto choice = parse_dataset_choice(args.words[1]).value_or(DatasetChoice{});
  Result<ContentHash> hash =
      not_found({ReasonCode::workspace_not_found, {{"workspace", staging::shown_path(args.words[1])}}});
  nlohmann::json chosen;
  for (const auto& each : list_of(*all, "workspaces")) {
    if (text_of(each, "name") == choice.name && text_of(each, "owner") == text_of(*me, "user") &&
        (choice.version == 0 || number_of(each, "version") == choice.version))
      chosen = each;
  }
  if (!chosen.is_null()) hash = parse_hash(text_of(chosen, "hash"));
  if (!hash) return hash.error();
  if (flag_of(chosen, "restored")) remark(restored_workspace_text(choice.name, chosen));
  ::umask(077);  // a workspace may hold keys
  const auto copied = copy_volume(context.daemon, *hash, args.words.size() > 2 ? args.words[2] : choice.name);
  return copied ? Outcome(0) : copied.error();
}

Outcome remove_own_workspace(Context& context, const Args& args) {
  const auto owner = args.has("user") ? "?user=" + escape(args.last("user").value_or("")) : "";
  const auto reply =
      context.daemon.ask({.method = "DELETE", .target = "/v1/workspaces/" + escape(args.words[1]) + owner});
  return reply ? Outcome(0) : reply.error();
}

}  // namespace

Outcome run_workspace(Context& context, const Args& args) {
  const auto is = [&](const char* verb, std::size_t words) {
    return args.words.size() == words && args.words[0] == verb;
  };
  if (!args.has("all") && is("remove", 2)) return remove_own_workspace(context, args);
  if (!args.has("user") && is("list", 1)) return list_own_workspaces(context, args);
  if (!args.has("user") && (is("get", 2) || is("get", 3))) return get_own_workspace(context, args);
  return usage_error(tr("write workspace list, workspace get NAME [FOLDER] or workspace remove NAME [--user NAME]"));
}

}  // namespace hansa::client
