#include "src/clients/command/slurm/squeue_filter.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "hansa/types/host_list.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::set<std::string> listed_in_capitals(const Args& args, std::string_view option) {
  std::set<std::string> words;
  for (const auto& word : listed(args, option)) words.insert(in_capitals(word));
  return words;
}

std::string this_machine() {
  return split(machine_name() + ".localhost", '.').front();
}

// As in Slurm, a `list` with a slash is the name of a file that holds the list.
Result<std::set<std::string>> nodes_named_by(std::string list) {
  if (list.find('/') != std::string::npos) {
    std::ifstream file(list);
    if (!file) return usage_error("--nodelist: can't read " + list);
    list.clear();
    for (std::string word; file >> word;) list += (list.empty() ? "" : ",") + word;
  }
  const auto names = expand_host_list(list);
  if (!names) return names.error();
  std::set<std::string> nodes(names->begin(), names->end());
  nodes.insert(nodes.contains("localhost") ? this_machine() : "");
  return nodes;
}

}  // namespace

std::set<std::string> listed(const Args& args, std::string_view option) {
  const auto text = args.last(option);
  if (!text) return {};
  const auto parts = split(*text, ',');
  return parts.empty() ? std::set<std::string>{""} : std::set<std::string>(parts.begin(), parts.end());
}

Result<std::set<std::string>> sites_named(Daemon& daemon, const Args& args) {
  const auto sites = listed(args, "clusters");
  if (sites.empty() || sites.contains("all")) return std::set<std::string>{};
  const auto known = read_json(daemon, "/v1/sites");
  if (!known) return known.error();
  auto unknown = sites;
  for (const auto& site : list_of(*known, "sites")) unknown.erase(text_of(site, "site"));
  for (const auto& name : list_of(*known, "not_heard")) unknown.erase(name.is_string() ? name.get<std::string>() : "");
  if (unknown.empty()) return sites;
  return not_found("'" + *unknown.begin() + "' in --clusters or SLURM_CLUSTERS is not a site: hansa sites lists them");
}

Result<JobChoice> JobChoice::of(Daemon& daemon, const Args& args, bool follows_jobs) {
  auto sites = sites_named(daemon, args);
  if (!sites) return sites.error();
  JobChoice choice;
  choice.accounts_ = listed_in_capitals(args, "account");
  choice.qualities_ = listed_in_capitals(args, "qos");
  choice.licenses_ = listed(args, "licenses");
  choice.reservations_ = listed(args, "reservation");
  choice.keys_ = listed(args, "wckey");
  choice.sites_ = std::move(*sites);
  choice.follows_jobs_ = follows_jobs;
  if (const auto list = args.last("nodelist")) {
    auto nodes = nodes_named_by(*list);
    if (!nodes) return nodes.error();
    choice.nodes_ = std::move(*nodes);
  }
  return choice;
}

bool JobChoice::admits(const nlohmann::json& job) const {
  const auto has = [](const std::set<std::string>& wanted, const auto& value) {
    return wanted.empty() || (!value().empty() && wanted.contains(value()));
  };
  const auto has_license = [&] {
    const auto asked = split(submitted_option(job, "licenses"), ',');
    return std::any_of(asked.begin(), asked.end(),
                       [&](const auto& license) { return licenses_.contains(license.substr(0, license.find(':'))); });
  };
  const auto origin = [&] { return text_of(job, "origin"); };
  const auto site = [&] { return text_of(job, "host").empty() ? origin() : text_of(job, "host"); };
  return has(accounts_, [&] { return in_capitals(job_fact("Account", job)); }) &&
         has(qualities_, [&] { return in_capitals(job_fact("QOS", job)); }) &&
         has(reservations_, [&] { return submitted_option(job, "reservation"); }) &&
         has(keys_, [&] { return submitted_option(job, "wckey"); }) && (licenses_.empty() || has_license()) &&
         (has(sites_, site) || (follows_jobs_ && has(sites_, origin))) && (nodes_.empty() || has_node_of(job));
}

// Accepts every name that the commands show: "taihu-a100-3", "taihu:a100[3]", "taihu:a100". With the process backend,
// this machine's name matches too, since it stands in for all nodes.
bool JobChoice::has_node_of(const nlohmann::json& job) const {
  if (node_list_of(job).empty()) return false;
  const auto host = text_of(job, "host");
  const auto has_one_of = [&](const std::string& list) {
    const auto names = expand_host_list(list);
    return names && std::any_of(names->begin(), names->end(), [&](const auto& name) { return nodes_.contains(name); });
  };
  const bool is_played_here = host == text_of(job, "origin") && nodes_given(job).starts_with(host + "-" + pool_of(job));
  return has_one_of(nodes_given(job)) || has_one_of(host + ":" + text_of(job, "where")) ||
         nodes_.contains(host + ":" + pool_of(job)) || (is_played_here && nodes_.contains(this_machine()));
}

}  // namespace hansa::client
