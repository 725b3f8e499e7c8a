#include "src/clients/command/slurm/squeue_filter.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "hansa/types/host_list.hpp"
#include "hansa/types/job_matching.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::string this_machine() {
  return split(machine_name() + ".localhost", '.').front();
}

// As in Slurm, a `list` with a slash is the name of a file that holds the list.
Result<JobSelector::Words> nodes_named_by(std::string list) {
  if (list.contains('/')) {
    std::ifstream file(list);
    if (!file) return usage_error("--nodelist: can't read " + list);
    list.clear();
    for (std::string word; file >> word;) list += (list.empty() ? "" : ",") + word;
  }
  const auto names = expand_host_list(list);
  if (!names) return names.error();
  std::set<std::string> nodes(names->begin(), names->end());
  if (nodes.contains("localhost") || nodes.contains(this_machine()))
    nodes.insert({this_machine(), std::string(daemons_machine)});
  return nodes.empty() ? JobSelector::Words{""} : JobSelector::Words(nodes.begin(), nodes.end());
}

}  // namespace

JobSelector::Words listed(const Args& args, std::string_view option) {
  const auto text = args.last(option);
  if (!text) return {};
  auto parts = split(*text, ',');
  if (parts.empty()) parts.emplace_back();
  return parts;
}

JobSelector::Words listed_users(const Args& args, std::string_view option) {
  auto users = listed(args, option);
  std::ranges::transform(users, users.begin(), [](const std::string& user) { return name_of_user(user); });
  return users;
}

Result<JobSelector::Words> sites_named(Daemon& daemon, const Args& args) {
  auto sites = listed(args, "clusters");
  if (sites.empty() || std::ranges::count(sites, "all") > 0) return JobSelector::Words{};
  const auto known = read_json(daemon, "/v1/sites");
  if (!known) return known.error();
  std::set<std::string> unknown(sites.begin(), sites.end());
  for (const auto& site : list_of(*known, "sites")) unknown.erase(text_of(site, "site"));
  for (const auto& name : list_of(*known, "not_heard")) unknown.erase(name.is_string() ? name.get<std::string>() : "");
  if (unknown.empty()) return sites;
  return not_found("'" + *unknown.begin() + "' in --clusters or SLURM_CLUSTERS is not a site: hansa sites lists them");
}

Status read_shared_criteria(Daemon& daemon, const Args& args, JobSelector& selector) {
  auto sites = sites_named(daemon, args);
  if (!sites) return sites.error();
  auto nodes = args.has("nodelist") ? nodes_named_by(*args.last("nodelist")) : JobSelector::Words();
  if (!nodes) return nodes.error();
  selector.accounts = listed(args, "account");
  selector.qos = listed(args, "qos");
  selector.licenses = listed(args, "licenses");
  selector.reservations = listed(args, "reservation");
  selector.wckeys = listed(args, "wckey");
  selector.sites = std::move(*sites);
  selector.nodes = std::move(*nodes);
  return success();
}

}  // namespace hansa::client
