#include <algorithm>
#include <array>
#include <cctype>
#include <limits>
#include <string_view>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/options.hpp"
#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {
namespace {

constexpr std::uint64_t count_max = 1'000'000;  // of tasks, and of what a node has

std::uint64_t divided_up(std::uint64_t whole, std::uint64_t parts) {
  return (whole + parts - 1) / parts;
}

// Zero counts as not given.
bool is_given(std::optional<std::uint32_t> count) {
  return count.value_or(0) > 0;
}

std::uint64_t nodes_by_counts(const SubmitForm& form) {
  if (form.nodes) return *form.nodes;
  if (form.tasks && is_given(form.tasks_per_node)) return divided_up(*form.tasks, *form.tasks_per_node);
  if (form.gpus && is_given(form.gpus_per_node)) return divided_up(*form.gpus, *form.gpus_per_node);
  return 1;
}

// All that --nodelist names, as far as --nodes allows. Never more nodes than tasks, as in sbatch.
std::uint64_t nodes_of(const SubmitForm& form) {
  std::uint64_t listed = listed_nodes(form).size();
  if (form.nodes) listed = std::min<std::uint64_t>(listed, form.nodes_max.value_or(*form.nodes));
  const auto nodes = std::max(nodes_by_counts(form), listed);
  return is_given(form.tasks) && (form.nodes || listed > 0) ? std::min<std::uint64_t>(nodes, *form.tasks) : nodes;
}

// One for each thread that -B and its like name.
std::uint64_t threads_on_node(const SubmitForm& form) {
  return std::uint64_t{form.sockets_per_node.value_or(1)} * form.cores_per_socket.value_or(1) *
         form.threads_per_core.value_or(1);
}

// Of the whole job.
std::uint64_t tasks_of(const SubmitForm& form, std::uint64_t nodes) {
  const auto gpus = form.gpus ? std::uint64_t{*form.gpus} : nodes * form.gpus_per_node.value_or(0);
  if (is_given(form.tasks_per_gpu) && gpus > 0) return gpus * *form.tasks_per_gpu;
  if (is_given(form.tasks)) return *form.tasks;
  if (is_given(form.tasks_per_node)) return nodes * *form.tasks_per_node;
  if (form.gpus && is_given(form.gpus_per_task)) return divided_up(*form.gpus, *form.gpus_per_task);
  if (is_given(form.gpus_per_node) && is_given(form.gpus_per_task))
    return nodes * std::max(1u, *form.gpus_per_node / *form.gpus_per_task);
  if (is_given(form.tasks_per_gpu)) return nodes * *form.tasks_per_gpu;
  return nodes * (form.nodes ? std::max<std::uint64_t>(1, threads_on_node(form)) : 1);
}

// What the options for one node, or for one task, come to.
std::uint64_t accelerators_by_node(const SubmitForm& form, std::uint64_t tasks) {
  if (form.gpus_per_node) return *form.gpus_per_node;
  if (form.gpus_per_socket) return std::uint64_t{*form.gpus_per_socket} * form.sockets_per_node.value_or(1);
  if (form.gpus_per_task) return tasks * *form.gpus_per_task;
  return is_given(form.tasks_per_gpu) && !form.gpus ? divided_up(tasks, *form.tasks_per_gpu) : 0;
}

Result<std::uint64_t> accelerators_on_node(const SubmitForm& form, std::uint64_t nodes, std::uint64_t tasks) {
  const auto per_node = accelerators_by_node(form, tasks);
  if (per_node > count_max) return usage_error(ReasonCode::accelerators_per_node_limit);
  if (!form.gpus) return per_node;
  if (*form.gpus % nodes != 0) {
    return usage_error({ReasonCode::accelerators_uneven, {{"count", *form.gpus}, {"nodes", nodes}}});
  }
  if (form.gpus_per_node && *form.gpus / nodes != per_node) {
    return usage_error(
        {ReasonCode::accelerators_contradict, {{"count", *form.gpus}, {"per_node", per_node}, {"nodes", nodes}}});
  }
  return *form.gpus / nodes;
}

// Whole nodes are chosen with a core for each task all the same.
bool shares_cores(const SubmitForm& form) {
  return form.overcommit && !form.exclusive;
}

// Slurm keeps room for as many as --ntasks-per-node allows, unless the job has only one.
std::uint64_t tasks_with_cores(const SubmitForm& form, std::uint64_t tasks, std::uint64_t tasks_on_node) {
  if (shares_cores(form) || tasks == 1) return 1;
  return std::max<std::uint64_t>(tasks_on_node, form.tasks_per_node.value_or(0));
}

std::uint64_t cores_on_node(const SubmitForm& form, std::uint64_t tasks, std::uint64_t accelerators) {
  auto cores = tasks * std::max(1u, form.cpus_per_task.value_or(1));
  if (form.cpus_per_gpu && !form.cpus_per_task) cores = std::max(cores, accelerators * *form.cpus_per_gpu);
  return std::max<std::uint64_t>({cores, form.cpus_min.value_or(0), 1});
}

std::uint64_t memory_on_node(const SubmitForm& form, const NodeShape& shape) {
  if (form.memory_bytes_per_gpu) return *form.memory_bytes_per_gpu * shape.accelerators;
  return form.memory_bytes.value_or(form.memory_bytes_per_cpu.value_or(0) * shape.cores);
}

// A job that asks for tasks or accelerators as a whole leaves open how many nodes they take.
Spread spread_of(const SubmitForm& form, const NodeShape& shape) {
  const bool is_open = !form.nodes || form.nodes_max.value_or(0) > shape.nodes;
  const bool counts_tasks = is_given(form.tasks) || (form.gpus && is_given(form.tasks_per_gpu));
  const auto parts = counts_tasks ? shape.tasks : form.gpus.value_or(0);
  if (!is_open || parts <= shape.nodes || form.pflops || shares_cores(form)) return {};
  return {.parts = static_cast<std::uint32_t>(divided_up(parts, shape.nodes) * shape.nodes),
          .nodes_max = form.nodes ? form.nodes_max.value_or(0) : 0,
          .accelerators = !form.gpus_per_node && !form.gpus_per_socket,
          .memory = !form.memory_bytes};
}

// Of a range, Slurm gives as many nodes as are free and have a task, unless accelerators are counted for the whole job.
Spread with_growth(Spread spread, const SubmitForm& form, const NodeShape& shape) {
  const bool tasks_follow_nodes =
      !is_given(form.tasks) && (is_given(form.tasks_per_node) || shape.tasks == shape.nodes);
  const auto most =
      tasks_follow_nodes ? form.nodes_max.value_or(0) : std::min(form.nodes_max.value_or(0), form.tasks.value_or(0));
  const bool counts_accelerators =
      form.gpus || (shape.accelerators > 0 && !form.gpus_per_node && !form.gpus_per_socket);
  if (most <= shape.nodes || form.fewest_nodes || form.pflops || counts_accelerators) return spread;
  spread.nodes_max = std::min<std::uint32_t>(most, count_max);
  spread.grows = true;
  return spread;
}

// What is true of this shell alone, or would let a job speak to this daemon in the user's name, stays. The rest of the
// session (DISPLAY, SSH_AUTH_SOCK) goes along, because it holds for jobs that run at home; other hosts drop it.
bool stays_here(std::string_view name) {
  constexpr std::array<std::string_view, 8> names = {"HANSA_TOKEN", "HANSA_SOCKET", "HANSA_URL", "HANSA_CA_FILE",
                                                     "PWD",         "OLDPWD",       "_",         "LS_COLORS"};
  // What Slurm tells a job from within which another one is submitted is not true of that one.
  constexpr std::array<std::string_view, 3> beginnings = {"SLURM_", "SLURMD_", "SBATCH_"};
  return std::find(names.begin(), names.end(), name) != names.end() ||
         std::any_of(beginnings.begin(), beginnings.end(), [&](auto start) { return name.starts_with(start); });
}

// A variable that is not UTF-8 stays here, since the API speaks JSON; names_not_exported() tells of it.
void copy_all(const char* const* environment, std::map<std::string, std::string>& into) {
  for (; *environment; ++environment) {
    const std::string_view entry = *environment;
    const auto equals = entry.find('=');
    if (equals == 0 || equals == std::string_view::npos || stays_here(entry.substr(0, equals)) || !is_utf8(entry))
      continue;
    into[std::string(entry.substr(0, equals))] = entry.substr(equals + 1);
  }
}

void copy_one(const std::string& name, const char* const* environment, std::map<std::string, std::string>& into) {
  for (; *environment; ++environment) {
    const std::string_view entry = *environment;
    if (entry.starts_with(name) && entry.size() > name.size() && entry[name.size()] == '=') {
      into[name] = entry.substr(name.size() + 1);
    }
  }
}

}  // namespace

Result<NodeShape> shape_of(const SubmitForm& form) {
  const auto nodes = nodes_of(form);
  if (nodes == 0) return usage_error(ReasonCode::nodes_needed);
  const auto tasks = tasks_of(form, nodes);
  if (tasks > count_max) return usage_error(ReasonCode::tasks_limit);
  const auto tasks_on_node = std::max<std::uint64_t>(1, divided_up(tasks, nodes));
  const auto accelerators = accelerators_on_node(form, nodes, tasks_on_node);
  if (!accelerators) return accelerators.error();
  const auto cores = cores_on_node(form, tasks_with_cores(form, tasks, tasks_on_node), *accelerators);
  if (cores > count_max) return usage_error(ReasonCode::cores_per_node_limit);
  NodeShape shape{.nodes = static_cast<std::uint32_t>(nodes),
                  .cores = static_cast<std::uint32_t>(cores),
                  .accelerators = static_cast<std::uint32_t>(*accelerators),
                  .memory_bytes = 0,
                  .tasks = static_cast<std::uint32_t>(tasks),
                  .spread = {}};
  shape.memory_bytes = memory_on_node(form, shape);
  shape.spread = with_growth(spread_of(form, shape), form, shape);
  return shape;
}

// Commas within quotes part nothing; quotes around a whole item are dropped, as by sbatch.
static std::vector<std::string> export_items(std::string_view words) {
  std::vector<std::string> items(1);
  char quote = 0;
  for (const char c : words) {
    if (quote == 0 && c == ',') {
      items.emplace_back();
      continue;
    }
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    }
    items.back() += c;
  }
  std::erase(items, "");
  for (auto& item : items) {
    const bool begins = item.front() == '\'' || item.front() == '"';
    if (begins && item.size() > 1 && item.back() == item.front()) item = item.substr(1, item.size() - 2);
  }
  return items;
}

std::map<std::string, std::string> exported(const std::string& words, const char* const* environment) {
  std::map<std::string, std::string> result;
  for (const auto& word : export_items(words)) {
    const auto equals = word.find('=');
    if (in_lower_case(word) == "all") {
      copy_all(environment, result);
    } else if (in_lower_case(word) == "none" || in_lower_case(word) == "nil") {
      continue;
    } else if (equals != std::string::npos && equals > 0) {
      result[word.substr(0, equals)] = word.substr(equals + 1);
    } else {
      copy_one(word, environment, result);
    }
  }
  return result;
}

std::string export_marker(const std::string& words) {
  std::string marker;
  for (const auto& word : export_items(words)) {
    if (in_lower_case(word) == "none" || in_lower_case(word) == "nil") continue;
    marker += (marker.empty() ? "" : ",") + (in_lower_case(word) == "all" ? "ALL" : word.substr(0, word.find('=')));
  }
  return marker;
}

std::vector<std::string> names_not_exported(const std::string& words, const char* const* environment) {
  std::vector<std::string> names;
  const auto wanted = export_items(words);
  if (std::none_of(wanted.begin(), wanted.end(), [](const auto& word) { return in_lower_case(word) == "all"; }))
    return names;
  for (; *environment; ++environment) {
    const std::string_view entry = *environment;
    const auto name = entry.substr(0, entry.find('='));
    if (!is_utf8(entry) && !stays_here(name)) names.push_back(shown_as_utf8(name));
  }
  return names;
}

}  // namespace hansa::client
