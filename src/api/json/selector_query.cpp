#include "src/api/json/selector_query.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "hansa/types/host_list.hpp"
#include "messages/requests.hpp"
#include "src/base/text/split.hpp"

namespace hansa::gateway {
namespace {

// Each of these may be repeated, and each value is one item.
constexpr std::pair<std::string_view, JobSelector::Words JobSelector::*> list_parameters[] = {
    {"any_user", &JobSelector::users},   {"not_user", &JobSelector::other_than_users},
    {"any_name", &JobSelector::names},   {"accounted_state", &JobSelector::accounted_states},
    {"account", &JobSelector::accounts}, {"qos", &JobSelector::qos},
    {"license", &JobSelector::licenses}, {"reservation", &JobSelector::reservations},
    {"wckey", &JobSelector::wckeys},     {"origin", &JobSelector::origins},
    {"host", &JobSelector::hosts},       {"site", &JobSelector::sites},
    {"pool", &JobSelector::pools}};

constexpr std::pair<std::string_view, WallTime JobSelector::*> time_parameters[] = {
    {"from_ms", &JobSelector::from},
    {"until_ms", &JobSelector::until},
    {"ended_from_ms", &JobSelector::ended_from},
    {"ended_until_ms", &JobSelector::ended_until}};

constexpr std::string_view other_parameters[] = {"history", "guests", "only_guests", "arrays",
                                                 "number",  "job",    "user",        "name",
                                                 "search",  "state",  "nodes",       "as_submitted"};

std::optional<std::string_view> last_of(const Parameters& parameters, std::string_view name) {
  const auto is_named = [&](const auto& each) { return each.first == name; };
  const auto found = std::find_if(parameters.rbegin(), parameters.rend(), is_named);
  return found == parameters.rend() ? std::nullopt : std::optional<std::string_view>(found->second);
}

bool flag_parameter(const Parameters& parameters, std::string_view name, bool otherwise = false) {
  const auto value = last_of(parameters, name);
  return value ? *value != "0" && *value != "false" : otherwise;
}

template <class Number>
bool read_number_parameter(const Parameters& parameters, std::string_view name, Number& into) {
  const auto text = last_of(parameters, name).value_or("0");
  const auto [end, error] = std::from_chars(text.begin(), text.end(), into);
  return error == std::errc{} && end == text.end();
}

void read_scope(const Parameters& parameters, JobSelector& selector) {
  if (flag_parameter(parameters, "history"))
    selector.phase = last_of(parameters, "history") == "all" ? JobPhase::any : JobPhase::ended;
  if (!flag_parameter(parameters, "guests", true)) selector.source = JobSource::own;
  if (flag_parameter(parameters, "only_guests")) selector.source = JobSource::guests;
  selector.folds_arrays = last_of(parameters, "arrays") == "fold";
  selector.as_submitted = flag_parameter(parameters, "as_submitted");
}

// Of `user`, `name` and `search` the last value counts, and an empty one is no criterion.
void read_words(const Parameters& parameters, JobSelector& selector) {
  if (const auto user = last_of(parameters, "user").value_or(""); !user.empty()) selector.users.emplace_back(user);
  if (const auto name = last_of(parameters, "name").value_or(""); !name.empty()) selector.names.emplace_back(name);
  selector.states = states_in(parameters);
  selector.search = last_of(parameters, "search").value_or("");
  for (const auto& [name, value] : parameters) {
    for (const auto& [known, list] : list_parameters) {
      if (name == known) (selector.*list).push_back(value);
    }
  }
}

Reason read_jobs(const Parameters& parameters, JobSelector& selector) {
  std::uint64_t number = 0;
  if (!read_number_parameter(parameters, "number", number)) return in_field("number", ReasonCode::must_be_job_number);
  if (number != 0) selector.jobs.push_back({.number = number});
  for (const auto& [name, value] : parameters) {
    if (name != "job") continue;
    const auto job = parse_job_word(value);
    if (!job) return in_field("job", ReasonCode::must_be_job_or_task);
    selector.jobs.push_back(*job);
  }
  return {};
}

// A list without names matches no job.
Reason read_nodes(const Parameters& parameters, JobSelector& selector) {
  const auto list = last_of(parameters, "nodes");
  if (!list) return {};
  auto nodes = expand_host_list(*list);
  if (!nodes) return in_field("nodes", reason_of(nodes.error()));
  selector.nodes = nodes->empty() ? JobSelector::Words{""} : std::move(*nodes);
  std::ranges::sort(selector.nodes);
  return {};
}

// Sorting by length first keeps "n9" before "n10", so that ranges stay whole.
std::string nodes_parameter(JobSelector::Words nodes) {
  std::ranges::stable_sort(nodes, {}, &std::string::size);
  return compact_host_list(nodes);
}

// Older daemons know only the parameters `user` and `name`, which take one item.
void prefer_single(std::string_view many, std::string_view single, Parameters& parameters) {
  const auto is_many = [&](const auto& each) { return each.first == many; };
  if (std::ranges::count_if(parameters, is_many) != 1) return;
  auto& [name, value] = *std::ranges::find_if(parameters, is_many);
  if (!value.empty()) name = single;
}

void add_scope(const JobSelector& selector, Parameters& parameters) {
  if (selector.phase != JobPhase::live)
    parameters.emplace_back("history", selector.phase == JobPhase::any ? "all" : "1");
  if (selector.source == JobSource::own) parameters.emplace_back("guests", "0");
  if (selector.source == JobSource::guests) parameters.emplace_back("only_guests", "1");
  if (selector.folds_arrays) parameters.emplace_back("arrays", "fold");
  if (selector.as_submitted) parameters.emplace_back("as_submitted", "1");
  for (const auto& job : selector.jobs) parameters.emplace_back("job", job_word(job));
}

}  // namespace

Parameters selector_parameters(const JobSelector& selector) {
  Parameters parameters;
  add_scope(selector, parameters);
  for (const auto& state : selector.states) parameters.emplace_back("state", state);
  for (const auto& [name, list] : list_parameters) {
    for (const auto& item : selector.*list) parameters.emplace_back(name, item);
  }
  for (const auto& [name, time] : time_parameters) {
    if ((selector.*time).known()) parameters.emplace_back(name, std::to_string((selector.*time).unix_ms));
  }
  if (!selector.search.empty()) parameters.emplace_back("search", selector.search);
  if (!selector.nodes.empty()) parameters.emplace_back("nodes", nodes_parameter(selector.nodes));
  prefer_single("any_user", "user", parameters);
  prefer_single("any_name", "name", parameters);
  return parameters;
}

Reason read_selector(const Parameters& parameters, JobSelector& selector) {
  read_scope(parameters, selector);
  read_words(parameters, selector);
  for (const auto& [name, time] : time_parameters) {
    if (!read_number_parameter(parameters, name, (selector.*time).unix_ms))
      return in_field(name, ReasonCode::must_be_epoch_ms);
  }
  auto wrong = read_jobs(parameters, selector);
  return wrong.empty() ? read_nodes(parameters, selector) : wrong;
}

std::vector<std::string> states_in(const Parameters& parameters) {
  std::vector<std::string> states;
  for (const auto& [name, value] : parameters) {
    if (name == "state") std::ranges::copy(split(value, ','), std::back_inserter(states));
  }
  return states;
}

bool is_selector_parameter(std::string_view name) {
  const auto is_named = [&](const auto& each) { return each.first == name; };
  return std::ranges::any_of(list_parameters, is_named) || std::ranges::any_of(time_parameters, is_named) ||
         std::ranges::count(other_parameters, name) > 0;
}

Result<JobName> parse_job_word(std::string_view word) {
  const bool is_number = !word.empty() && word.find_first_not_of("0123456789_") == std::string_view::npos;
  auto name = parse_job_name(is_number ? "here-" + std::string(word) : std::string(word));
  if (!name) return parse_job_name(word);  // so that the error quotes the word as it was written
  if (is_number) name->site = {};
  return name;
}

std::string job_word(const JobName& name) {
  const auto text = format_job(name.site, {.number = name.number, .task = name.task});
  return name.site.empty() ? text.substr(1) : text;
}

}  // namespace hansa::gateway
