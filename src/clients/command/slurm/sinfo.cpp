#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "hansa/types/host_list.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/sinfo_columns.hpp"
#include "src/clients/command/slurm/squeue_filter.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

using PoolListing = Listing<SinfoLine>;

Result<LineFormat> format_of_sinfo(const Context& context, const Args& args) {
  if (const auto format = args.last("format")) return parse_format(*format);
  if (const auto format = args.last("Format")) return parse_long_format(*format);
  const bool is_long = args.has("long");
  if (args.has("summarize")) return parse_format("%9P %.5a %.10l %.16F %N");
  if (args.has("list-reasons")) return parse_format(is_long ? "%20E %12U %19H %6t %N" : "%20E %9u %19H %N");
  if (args.has("Node") && !context.has_slurms_name) return parse_format("%20N %.6D %.9P %6t");
  if (args.has("Node"))
    return parse_format(is_long ? "%8N %.6D %.9P %.11T %4c %.8z %.6m %.8d %.6w %.8f %20E" : "%8N %.6D %.9P %6t");
  if (is_long) return parse_format("%9P %.5a %.10l %.10s %.4r %.8h %.10g %.6D %.11T %N");
  return parse_format("%9P %.5a %.10l %.6D %.6t %N");
}

std::set<std::string> set_of(const Args& args, std::string_view name) {
  const auto list = split(args.last(name).value_or(""), ',');
  return {list.begin(), list.end()};
}

// A node is in one of them, or with '&' between them in all. In any case: "IDLE", "Mix".
class NodeStates {
 public:
  explicit NodeStates(const Args& args) {
    auto text = args.last("states").value_or("");
    std::transform(text.begin(), text.end(), text.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    needs_all_ = text.find('&') != std::string::npos;
    words_ = split(text, needs_all_ ? '&' : ',');
    if (words_.empty() && args.has("list-reasons")) words_ = {"down", "drained"};
  }

  // Slurm's states, or their beginnings.
  Status check() const {
    const std::string known =
        "allocated, blocked, cloud, completing, down, drained, draining, fail, future, futr, idle, maint, mixed, "
        "no_respond, npc, perfctrs, planned, power_down, powered_down, powering_down, powering_up, reboot_issued, "
        "reboot_requested, reserved, resv, unknown";
    const auto wrong = std::find_if(words_.begin(), words_.end(), [&](const auto& word) {
      return (" " + known).find(" " + word) == std::string::npos;
    });
    return wrong == words_.end() ? success()
                                 : usage_error("'" + *wrong + "' is not a node state: write one of " + known);
  }

  bool admits(const NodeGroup& group) const {
    const auto is_in = [&](const auto& word) { return group.is_in(word); };
    return needs_all_ || words_.empty() ? std::all_of(words_.begin(), words_.end(), is_in)
                                        : std::any_of(words_.begin(), words_.end(), is_in);
  }

 private:
  std::vector<std::string> words_;
  bool needs_all_ = false;
};

// In a job, its own nodes are also known by the names that it was given: each stands for one of its pool.
Result<std::set<std::string>> wanted_nodes(const Args& args) {
  const auto names = expand_host_list(args.last("nodes").value_or(""));
  if (!names) return names.error();
  std::set<std::string> wanted(names->begin(), names->end());
  const auto own = expand_host_list(from_environment("SLURM_JOB_NODELIST"));
  const nlohmann::json pool{{"site", from_environment("HANSA_SITE")},
                            {"pool", from_environment("SLURM_JOB_PARTITION")}};
  for (std::size_t i = 0; own && i < own->size(); ++i) {
    const bool is_made_name = (*own)[i].starts_with(text_of(pool, "site") + "-" + text_of(pool, "pool") + "-");
    if (!is_made_name && wanted.contains((*own)[i])) wanted.insert(node_name(pool, i));
  }
  return wanted;
}

// Those of its nodes that are wanted, by their own names or that of the pool: each alone, or in runs.
void add_nodes_of(const NodeGroup& group, const std::set<std::string>* wanted, bool each_alone,
                  std::vector<NodeGroup>& groups) {
  const auto pool = text_of(*group.pool, "site") + ":" + text_of(*group.pool, "pool");
  const bool wants_all = wanted == nullptr || wanted->contains(pool);
  if (wants_all && !each_alone) return groups.push_back(group);
  bool goes_on = false;
  for (auto node = group.first; node < group.first + group.nodes; ++node) {
    const bool is_wanted =
        wants_all || wanted->contains(node_name(*group.pool, node)) || wanted->contains(pool + std::to_string(node));
    if (is_wanted && goes_on) ++groups.back().nodes;
    if (is_wanted && !goes_on) groups.push_back({group.pool, node, 1, group.state});
    goes_on = is_wanted && !each_alone;
  }
}

bool shows_one_of(const PoolListing& listing, std::string_view letters) {
  return std::any_of(listing.chosen().begin(), listing.chosen().end(),
                     [&](const auto* column) { return letters.find(column->letter) != std::string_view::npos; });
}

// Makes the lines of sinfo from the pools of all sites.
class PoolLines {
 public:
  PoolLines(const Context& context, const Args& args, const PoolListing& listing)
      : args_(args),
        listing_(listing),
        is_strict_(context.has_slurms_name),
        by_node_(is_strict_ && (args.has("Node") || shows_one_of(listing, "no"))) {}

  Result<std::vector<SinfoLine>> of(const nlohmann::json& pools) {
    const auto nodes = wanted_nodes(args_);
    if (!nodes) return nodes.error();
    default_pool_ = default_of(pools);
    const auto sites = set_of(args_, "clusters");
    const auto names = set_of(args_, "partition");
    const NodeStates states(args_);
    std::vector<const nlohmann::json*> chosen;
    std::vector<NodeGroup> groups;
    for (const auto& pool : pools) {
      if (!sites.empty() && !sites.contains("all") && !sites.contains(text_of(pool, "site"))) continue;
      if (!names.empty() && !names.contains(text_of(pool, "pool"))) continue;
      chosen.push_back(&pool);
      for (const auto& group : groups_of(pool)) {
        if (states.admits(group) && !args_.has(group.answers() ? "dead" : "responding"))
          add_nodes_of(group, args_.has("nodes") ? &*nodes : nullptr, by_node_, groups);
      }
    }
    if (is_strict_ && !by_node_ && shows_one_of(listing_, "PR")) add_partitions_without_nodes(chosen, groups);
    return lines_of(groups);
  }

 private:
  // Where a plain job of this site's users goes first.
  static std::string default_of(const nlohmann::json& pools) {
    std::string name;
    for (const auto& pool : pools) {
      if (!flag_of(pool, "self") || pool.contains("region")) continue;
      if (number_of(pool, "accelerators_per_node") == 0) return text_of(pool, "pool");
      if (name.empty()) name = text_of(pool, "pool");
    }
    return name;
  }

  static void add_partitions_without_nodes(const std::vector<const nlohmann::json*>& pools,
                                           std::vector<NodeGroup>& groups) {
    std::set<std::string> shown;
    for (const auto& group : groups) shown.insert(text_of(*group.pool, "pool"));
    for (const auto* pool : pools) {
      if (shown.insert(text_of(*pool, "pool")).second) groups.push_back({pool, 0, 0, "n/a"});
    }
    std::stable_sort(groups.begin(), groups.end(), [](const auto& a, const auto& b) { return a.pool < b.pool; });
  }

  // What groups that share a line have in common. Slurm has one for all nodes that the format can't tell apart.
  std::vector<std::string> key_of(const SinfoLine& line, std::size_t place) const {
    const auto& pool = *line.groups.front().pool;
    if (!is_strict_ && args_.has("summarize")) return {text_of(pool, "site"), text_of(pool, "pool")};
    if (!is_strict_ || by_node_) return {std::to_string(place)};
    // Other regions never share a line with this federation's nodes.
    std::vector<std::string> key{pool.contains("region") ? ":" + text_of(pool, "region") : ""};
    // A job runs at one site, so a partition's size must not add up over sites.
    if (shows_one_of(listing_, "ACDF") && (shows_one_of(listing_, "PR") || args_.has("partition")))
      key.push_back(text_of(pool, "site"));
    for (const auto* column : listing_.chosen()) {
      if (sinfo_sums.find(column->letter) == std::string_view::npos) key.push_back(column->value(line));
    }
    return key;
  }

  std::vector<SinfoLine> lines_of(const std::vector<NodeGroup>& groups) const {
    std::vector<SinfoLine> lines;
    std::map<std::vector<std::string>, std::size_t> places;
    for (const auto& group : groups) {
      SinfoLine alone{.groups = {group}, .is_strict = is_strict_, .default_pool = default_pool_};
      const auto [place, is_new] = places.emplace(key_of(alone, lines.size()), lines.size());
      is_new ? lines.push_back(std::move(alone)) : lines[place->second].groups.push_back(group);
    }
    return lines;
  }

  const Args& args_;
  const PoolListing& listing_;
  bool is_strict_, by_node_;
  std::string default_pool_;
};

// The usual formats cut no name.
void fit_names(const std::vector<SinfoLine>& lines, bool nodes_too, PoolListing& listing) {
  for (const auto& line : lines) {
    const auto width = [&](char letter) { return PoolListing::find(pool_columns(), letter)->value(line).size(); };
    listing.widen('P', width('P'));
    if (nodes_too) listing.widen('N', width('N') + 1);
  }
}

Status print_pools(Context& context, const Args& args, PoolListing listing) {
  const auto reply = context.daemon.ask({.target = "/v1/capacity"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), success();
  if (args.has("reservation")) return print("No reservations in the system\n"), success();
  const auto capacity = parse_answer(reply->body);
  if (!capacity) return capacity.error();
  const auto pools = list_of(*capacity, "pools");
  const auto lines = PoolLines(context, args, listing).of(pools);
  if (!lines) return lines.error();
  if (!args.has("format") && !args.has("Format")) fit_names(*lines, args.has("Node"), listing);
  print_head(context, args, listing.header());
  const auto* usual = context.has_slurms_name && !args.has("Node") ? "#P" : "";
  for (const auto line : listing.order(*lines, args.last("sort").value_or(usual))) print(listing.line((*lines)[line]));
  return success();
}

}  // namespace

Outcome alias_sinfo(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error("unexpected argument '" + args.words.front() + "'");
  const auto listing = PoolListing::of(pool_columns(), format_of_sinfo(context, args));
  if (!listing) return listing.error();
  if (context.has_slurms_name) {
    if (auto checked = NodeStates(args).check(); !checked) return checked.error();
    if (const auto sites = sites_named(context.daemon, args); !sites) return sites.error();
  }
  return iterate(args, [&] { return print_pools(context, args, *listing); });
}

}  // namespace hansa::client
