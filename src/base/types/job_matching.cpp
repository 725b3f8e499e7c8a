#include "hansa/types/job_matching.hpp"

#include <algorithm>
#include <cctype>

#include "hansa/types/host_list.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa {
namespace {

using Criterion = JobSelector::Words;

template <class Test>
bool meets_any(const Criterion& criterion, const Test& test) {
  return criterion.empty() || std::ranges::any_of(criterion, test);
}

// An empty item matches no job, so that an unset shell variable selects nothing.
bool meets_word(const Criterion& criterion, std::string_view value) {
  return meets_any(criterion, [&](const std::string& item) { return !item.empty() && item == value; });
}

bool is_same_letter(unsigned char a, unsigned char b) {
  return std::tolower(a) == std::tolower(b);
}

bool meets_in_any_case(const Criterion& criterion, std::string_view value) {
  return meets_any(criterion, [&](const std::string& item) {
    return !item.empty() && std::ranges::equal(item, value, is_same_letter);
  });
}

bool meets_search(const std::string& part, const JobFacts& job) {
  const auto is_in = [&](const std::string& text) {
    return std::search(text.begin(), text.end(), part.begin(), part.end(), is_same_letter) != text.end();
  };
  return part.empty() || is_in(job.request.name) || is_in(format_job(job.origin, job.id));
}

bool meets_users(const JobSelector& selector, std::string_view user) {
  const auto is_meant = [&](const std::string& item) {
    return !item.empty() && (item == user || names_organisation_of(item, user));
  };
  return meets_any(selector.users, is_meant) && std::ranges::none_of(selector.other_than_users, is_meant);
}

bool meets_times(const JobSelector& selector, const JobFacts& job) {
  if (job.submitted < selector.from || (selector.until.known() && job.submitted >= selector.until)) return false;
  if (!job.ended.known()) return !selector.ended_until.known();
  return job.ended >= selector.ended_from && (!selector.ended_until.known() || job.ended < selector.ended_until);
}

std::string_view option_of(const JobHome& home, std::string_view wanted) {
  for (const auto& [name, value] : home.options->repeated) {
    if (name == wanted) return value;
  }
  return {};
}

// A job asks for licenses as in "matlab:2,ansys".
bool asks_for_license(const JobHome& home, const std::string& license) {
  const auto asked = "," + std::string(option_of(home, "licenses")) + ",";
  const auto has_before = [&](char mark) { return asked.contains("," + license + mark); };
  return !license.empty() && (has_before(',') || has_before(':'));
}

bool meets_options(const JobSelector& selector, const JobHome& home) {
  const auto meets_option = [&](const Criterion& criterion, std::string_view name) {
    return criterion.empty() || meets_word(criterion, option_of(home, name));
  };
  return meets_in_any_case(selector.accounts, home.budget.empty() ? home.billing_account : home.budget) &&
         meets_in_any_case(selector.qos, home.qos) && meets_option(selector.reservations, "reservation") &&
         meets_option(selector.wckeys, "wckey") &&
         meets_any(selector.licenses, [&](const std::string& license) { return asks_for_license(home, license); });
}

std::string pool_of_view(const JobView& job) {
  const auto& asked = job.request->resources.pools;
  return pool_in(job.where, asked.empty() ? std::string_view() : asked.front());
}

bool meets_pools(const JobSelector& selector, const JobView& job) {
  const auto is_wanted = [&](const std::string& pool) { return meets_word(selector.pools, pool); };
  return is_wanted(pool_of_view(job)) ||
         (selector.as_submitted && std::ranges::any_of(job.request->resources.pools, is_wanted));
}

bool meets_sites(const JobSelector& selector, const JobView& job) {
  return meets_word(selector.sites, (job.host.empty() ? job.origin : job.host).value) ||
         (selector.as_submitted && meets_word(selector.sites, job.origin.value));
}

// Accepts every name that the commands show: "taihu-a100-3", "taihu:a100[3]", "taihu:a100".
bool meets_nodes(const Criterion& nodes, const JobView& job) {
  if (nodes.empty()) return true;
  if (job.state == "PENDING" || job.host.empty()) return false;
  const auto is_wanted = [&](std::string_view name) { return std::binary_search(nodes.begin(), nodes.end(), name); };
  const auto has_one_of = [&](const std::string& list) {
    const auto names = expand_host_list(list);
    return names && std::ranges::any_of(*names, is_wanted);
  };
  const auto& host = job.host.value;
  const auto given = nodes_in(job.where, host);
  const bool is_on_one_machine = job.host == job.origin && given.starts_with(host + "-" + pool_of_view(job));
  return has_one_of(given) || has_one_of(host + ":" + job.where) || is_wanted(host + ":" + pool_of_view(job)) ||
         (is_on_one_machine && is_wanted(daemons_machine));
}

}  // namespace

bool may_match(const JobSelector& selector, const JobFacts& job) {
  return meets_word(selector.names, job.request.name) && meets_word(selector.states, job.state) &&
         meets_users(selector, job.user) && meets_times(selector, job) &&
         meets_word(selector.origins, job.origin.value) && meets_search(selector.search, job) &&
         meets_options(selector, *job.request.home);
}

bool needs_view(const JobSelector& selector) {
  return !selector.accounted_states.empty() || !selector.hosts.empty() || !selector.sites.empty() ||
         !selector.pools.empty() || !selector.nodes.empty();
}

bool matches(const JobSelector& selector, const JobView& job) {
  const auto state = slurm_state(job.state, job.reason.code == ReasonCode::deadline_missed, job.host_is_final);
  return may_match(selector, {job.origin, job.id, *job.request, job.user, job.state, job.submitted, job.ended}) &&
         meets_word(selector.accounted_states, accounted_state(state)) && meets_word(selector.hosts, job.host.value) &&
         meets_sites(selector, job) && meets_pools(selector, job) && meets_nodes(selector.nodes, job);
}

bool only_names_jobs(const JobSelector& selector) {
  return selector == JobSelector{.source = selector.source, .jobs = selector.jobs, .states = selector.states};
}

std::string pool_in(std::string_view where, std::string_view first_asked) {
  if (!where.empty()) return std::string(where.substr(0, where.find('[')));
  return std::string(first_asked.empty() ? "any" : first_asked);
}

std::string nodes_in(std::string_view where, const std::string& host) {
  const auto bracket = where.find('[');
  if (bracket == std::string_view::npos) return {};
  std::string nodes(where.substr(bracket + 1, where.size() - bracket - 2));
  if (nodes.find_first_not_of("0123456789,-") != std::string::npos) return nodes;
  const bool is_one = nodes.find_first_of(",-") == std::string::npos;
  return host + "-" + std::string(where.substr(0, bracket)) + "-" + (is_one ? nodes : "[" + nodes + "]");
}

std::string_view slurm_state(std::string_view state, bool missed_deadline, bool host_is_final) {
  if (missed_deadline) return "DEADLINE";
  if (state != "UNKNOWN") return state;
  return host_is_final ? "RUNNING" : "PENDING";
}

std::string_view accounted_state(std::string_view slurm_state) {
  if (slurm_state == "CONFIGURING") return "PENDING";
  return slurm_state == "COMPLETING" ? "RUNNING" : slurm_state;
}

}  // namespace hansa
