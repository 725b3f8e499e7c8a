#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "src/client/aliases.hpp"
#include "src/client/formats.hpp"
#include "src/client/json_read.hpp"
#include "src/client/sinfo_columns.hpp"

namespace hansa::client {
namespace {

Result<LineFormat> format_of_sinfo(const Args& args) {
  if (const auto format = args.last("format")) return parse_format(*format);
  if (const auto format = args.last("Format")) return parse_sinfo_fields(*format);
  if (args.has("summarize")) return parse_format("%9P %.5a %.10l %.16F %N");
  if (args.has("list-reasons")) return parse_format("%20E %9u %19H %N");
  if (args.has("Node")) return parse_format("%20N %.6D %.9P %6t");
  if (args.has("long")) return parse_format("%9P %.5a %.10l %.10s %.4r %.8h %.10g %.6D %.11T %N");
  return parse_format("%9P %.5a %.10l %.6D %.6t %N");
}

std::set<std::string> set_of(const Args& args, std::string_view name) {
  const auto list = split(args.last(name).value_or(""), ',');
  return {list.begin(), list.end()};
}

// In any case: "IDLE", "Mix".
std::set<std::string> states_of(const Args& args) {
  std::set<std::string> states;
  for (auto state : set_of(args, args.has("states") ? "states" : "state")) {
    std::transform(state.begin(), state.end(), state.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    states.insert(std::move(state));
  }
  if (states.empty() && args.has("list-reasons")) return {"down", "drained"};
  return states;
}

// Slurm's states, or their beginnings.
Status check_node_states(const std::set<std::string>& states) {
  const std::string known =
      "allocated, blocked, cloud, completing, down, drained, draining, fail, future, futr, idle, maint, mixed, "
      "no_respond, npc, perfctrs, planned, power_down, powered_down, powering_down, powering_up, reboot_issued, "
      "reboot_requested, reserved, resv, unknown";
  for (const auto& state : states) {
    if ((" " + known).find(" " + state) == std::string::npos)
      return usage_error("'" + state + "' is not a node state: write one of " + known);
  }
  return success();
}

std::vector<NodeGroup> wanted_groups(const Args& args, const nlohmann::json& capacity) {
  const auto sites = set_of(args, "clusters");
  const auto pools = set_of(args, "partition");
  const auto states = states_of(args);
  std::vector<NodeGroup> groups;
  for (const auto& pool : list_of(capacity, "pools")) {
    if (!sites.empty() && !sites.contains("all") && !sites.contains(text_of(pool, "site"))) continue;
    if (!pools.empty() && !pools.contains(text_of(pool, "pool"))) continue;
    for (auto& group : groups_of(pool)) {
      const auto is_in = [&](const auto& state) { return group.is_in(state); };
      if (args.has(group.answers() ? "dead" : "responding")) continue;
      if (states.empty() || std::any_of(states.begin(), states.end(), is_in)) groups.push_back(std::move(group));
    }
  }
  return groups;
}

// Groups share a line when they are the same in the columns of these letters. Without any, none do.
std::vector<SinfoLine> lines_of(const std::vector<NodeGroup>& groups, const std::optional<std::string>& letters) {
  std::vector<SinfoLine> lines;
  std::map<std::vector<std::string>, std::size_t> by_columns;
  for (const auto& group : groups) {
    std::vector<std::string> columns;
    for (const char letter : letters.value_or("")) columns.push_back(sinfo_value(letter, {group}));
    const auto line = letters ? by_columns.emplace(std::move(columns), lines.size()).first->second : lines.size();
    if (line == lines.size()) lines.emplace_back();
    lines[line].push_back(group);
  }
  return lines;
}

// Slurm has one line for all nodes that the format can't tell apart.
std::optional<std::string> letters_that_part_lines(const Context& context, const Args& args, const LineFormat& format) {
  if (!context.has_slurms_name || args.has("Node"))
    return args.has("summarize") ? std::optional<std::string>("N") : std::nullopt;
  std::string letters;
  for (const auto& field : format.fields) {
    if (sinfo_counts.find(field.letter) == std::string_view::npos) letters += field.letter;
  }
  return letters;
}

Status print_pools(Context& context, const Args& args, const LineFormat& format) {
  const auto reply = context.daemon.ask({.target = "/v1/capacity"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), success();
  const auto capacity = parse_answer(reply->body);
  if (!capacity) return capacity.error();
  const auto lines = lines_of(wanted_groups(args, *capacity), letters_that_part_lines(context, args, format));
  const auto value_of = [&](std::size_t line, char letter) { return sinfo_value(letter, lines[line]); };
  if (!args.has("noheader")) print(format_header(format, sinfo_names()));
  for (const auto line : sorted_lines(lines.size(), args.last("sort").value_or(""), value_of))
    print(format_line(format, [&](char letter) { return value_of(line, letter); }));
  return success();
}

}  // namespace

Outcome alias_sinfo(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error("unexpected argument '" + args.words.front() + "'");
  const auto format = format_of_sinfo(args);
  if (!format) return format.error();
  if (auto checked = check_node_states(states_of(args)); !checked && context.has_slurms_name) return checked.error();
  return iterate(args, [&] { return print_pools(context, args, *format); });
}

}  // namespace hansa::client
