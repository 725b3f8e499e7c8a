#include "src/api/job_options/sbatch_values.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <iterator>
#include <set>
#include <utility>

#include "hansa/types/gres.hpp"
#include "hansa/types/host_list.hpp"
#include "hansa/types/letter_case.hpp"
#include "messages/options.hpp"
#include "src/api/job_options/begin_time.hpp"

namespace hansa::client {
namespace {

bool is_word(std::string_view text, std::string_view small) {
  return std::equal(text.begin(), text.end(), small.begin(), small.end(),
                    [](unsigned char letter, char wanted) { return std::tolower(letter) == wanted; });
}

Status read_layout(std::string_view name, const std::string& value, std::optional<std::uint32_t> SubmitForm::*which,
                   SubmitForm& form) {
  const auto count = parse_count(value);
  if (!count) return count.error();
  form.*which = *count;
  give_to_slurm(name, value, form);
  return success();
}

// A value with a slash names a file of node names. Hosts don't have that file, so the option is left out.
void pass_node_names(const std::string& name, const std::string& value, SubmitForm& form) {
  const bool is_file = value.contains('/');
  form.passed_through.words.erase(name);
  if (is_file) leave_out("--" + name + "=" + value, form);
  if (!is_file && !value.empty()) give_to_slurm(name, value, form);
}

struct SignalName {
  std::string_view name;
  int number;
};
constexpr SignalName signal_names[] = {
    {"hup", SIGHUP},   {"int", SIGINT},   {"quit", SIGQUIT}, {"abrt", SIGABRT}, {"kill", SIGKILL}, {"alrm", SIGALRM},
    {"term", SIGTERM}, {"usr1", SIGUSR1}, {"usr2", SIGUSR2}, {"urg", SIGURG},   {"cont", SIGCONT}, {"stop", SIGSTOP},
    {"tstp", SIGTSTP}, {"ttin", SIGTTIN}, {"ttou", SIGTTOU}, {"xcpu", SIGXCPU},
};

}  // namespace

int signal_number(std::string_view text) {
  int number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  constexpr int signals_max = 64;
  if (error == std::errc{}) return end == text.data() + text.size() && number <= signals_max ? number : 0;
  if (text.size() > 3 && is_word(text.substr(0, 3), "sig")) text.remove_prefix(3);
  for (const auto& known : signal_names) {
    if (is_word(text, known.name)) return known.number;
  }
  return 0;
}

void give_to_slurm(std::string_view name, const std::string& value, SubmitForm& form) {
  form.passed_through.words[std::string(name)] = value;
  form.slurm_only.insert(std::string(name));
}

void leave_out(const std::string& option, SubmitForm& form) {
  if (std::find(form.left_out.begin(), form.left_out.end(), option) == form.left_out.end())
    form.left_out.push_back(option);
}

// Reads "2", "2-4", "-4" or "1,3". The job asks for the smallest number of nodes; the largest is only an upper limit.
Status sbatch_nodes(const std::string& value, SubmitForm& form) {
  const auto mark = value.find_first_of("-,");
  const auto fewest = mark == 0 ? Result<std::uint32_t>(1u) : parse_count(value.substr(0, mark));
  if (!fewest) return fewest.error();
  form.nodes = *fewest;
  form.nodes_max = *fewest;
  if (mark == std::string::npos || mark + 1 == value.size()) return success();
  const auto most = parse_count(value.substr(value.find_last_of("-,") + 1));
  if (!most) return most.error();
  if (*most < *fewest) return usage_error({ReasonCode::node_range_reversed, {{"text", value}}});
  form.nodes_max = *most;
  return success();
}

Status sbatch_node_list(const std::string& value, SubmitForm& form) {
  pass_node_names("nodelist", value, form);
  return success();
}

std::vector<std::string> listed_nodes(const SubmitForm& form) {
  auto names = expand_host_list(form.passed_through.text("nodelist"));
  if (!names) return {};
  std::vector<std::string> nodes;
  nodes.reserve(names->size());  // so that the views in `seen` stay valid
  std::set<std::string_view> seen;
  for (auto& name : *names) {
    if (!seen.insert(nodes.emplace_back(std::move(name))).second) nodes.pop_back();
  }
  return nodes;
}

Status sbatch_exclude(const std::string& value, SubmitForm& form) {
  pass_node_names("exclude", value, form);
  return success();
}

Status sbatch_sockets(const std::string& value, SubmitForm& form) {
  return read_layout("sockets-per-node", value, &SubmitForm::sockets_per_node, form);
}

Status sbatch_cores(const std::string& value, SubmitForm& form) {
  return read_layout("cores-per-socket", value, &SubmitForm::cores_per_socket, form);
}

Status sbatch_threads(const std::string& value, SubmitForm& form) {
  return read_layout("threads-per-core", value, &SubmitForm::threads_per_core, form);
}

// Reads sockets:cores:threads, such as "2:8:1". "*" leaves a part unset, and a range counts as its lower bound.
Status sbatch_node_info(const std::string& value, SubmitForm& form) {
  constexpr Status (*readers[])(const std::string&, SubmitForm&) = {sbatch_sockets, sbatch_cores, sbatch_threads};
  const auto parts = split(value, ':');
  for (std::size_t i = 0; i < std::min(parts.size(), std::size(readers)); ++i) {
    if (parts[i] == "*") continue;
    if (auto read = readers[i](parts[i].substr(0, parts[i].find('-')), form); !read) return read;
  }
  if (!form.nodes) form.nodes = 1;
  return success();
}

// --mem=0 asks for all memory of each node.
Status sbatch_memory(const std::string& value, SubmitForm& form) {
  if (auto set = set_memory(value, &SubmitForm::memory_bytes, form); !set) return set;
  form.whole_memory = *form.memory_bytes == 0;
  return success();
}

// Only Slurm knows a node's disk, so the option is passed on. It is parsed here to report a mistake at submission.
Status sbatch_tmp(const std::string& value, SubmitForm& form) {
  const auto bytes = parse_memory(value);
  if (!bytes) return bytes.error();
  give_to_slurm("tmp", std::to_string((*bytes + (1u << 20) - 1) >> 20) + "M", form);
  return success();
}

// The values "user", "mcs" and "topo" depend on jobs and nodes that only Slurm knows, so they are passed on to it.
Status sbatch_exclusive(const std::string& value, SubmitForm& form) {
  form.exclusive = value.empty() || is_word(value, "exclusive");
  form.passed_through.words.erase("exclusive");
  if (form.exclusive || is_word(value, "oversubscribe")) return success();
  if (!is_word(value, "user") && !is_word(value, "mcs") && !is_word(value, "topo"))
    return usage_error({ReasonCode::exclusive_unknown, {{"text", value}}});
  give_to_slurm("exclusive", value, form);
  return success();
}

Status sbatch_gpus(const std::string& value, std::optional<std::uint32_t> SubmitForm::*which, SubmitForm& form) {
  if (value.contains(',')) return usage_error({ReasonCode::several_models, {{"text", value}}});
  const bool is_model = !value.contains(':') &&
                        std::any_of(value.begin(), value.end(), [](unsigned char c) { return std::isalpha(c) != 0; });
  const auto word = parse_gpus(is_model ? value + ":1" : value);
  if (!word) return word.error();
  if (form.*which) form.models.clear();  // the option replaces an earlier one as a whole
  form.*which = word->count;
  if (!word->model.empty()) form.models = {word->model};
  return success();
}

// Reads "gpu:a100:2", "gpu:2", "gpu", "gpu:a100:2(S:0)" or "npu:2". Other generic resources are passed on.
Status sbatch_gres(const std::string& value, SubmitForm& form) {
  std::string others;
  for (auto item : split(value, ',')) {
    item = item.substr(0, item.find('('));
    if (item.starts_with("gres/") || item.starts_with("gres:")) item.erase(0, 5);
    const auto kind = in_lower_case(item.substr(0, item.find_first_of(":=")));
    if (!slurm::is_accelerator(kind)) {
      if (!is_word(item, "none")) others += (others.empty() ? "" : ",") + item;
      continue;
    }
    const auto amount = item.size() > 4 ? item.substr(4) : std::string("1");
    if (auto set = sbatch_gpus(amount, &SubmitForm::gpus_per_node, form); !set) return set;
    if (kind != "gpu" && form.models.empty()) form.models = {kind};
  }
  form.passed_through.words.erase("gres");
  if (!others.empty()) give_to_slurm("gres", others, form);
  return success();
}

std::vector<std::pair<std::string, std::string>> options_for_tres(const std::string& value) {
  std::vector<std::pair<std::string, std::string>> options;
  std::string others;
  for (const auto& item : split(value, ',')) {
    auto plain = item.substr(item.starts_with("gres/") || item.starts_with("gres:") ? 5 : 0);
    std::replace(plain.begin(), plain.end(), '=', ':');
    const auto kind = plain.substr(0, plain.find(':'));
    if (kind == "cpu" || slurm::is_accelerator(kind)) {
      const auto amount = plain == kind ? "1" : plain.substr(kind.size() + 1);
      const bool is_named_by_kind = kind != "cpu" && kind != "gpu" && amount.find(':') == std::string::npos;
      options.emplace_back(kind == "cpu" ? "cpus-per-task" : "gpus-per-task",
                           is_named_by_kind ? kind + ":" + amount : amount);
    } else {
      others += (others.empty() ? "" : ",") + item;
    }
  }
  if (!others.empty()) options.emplace_back("tres-per-task", others);
  return options;
}

// A plain list of required features becomes labels. An expression, such as "a|b", is only passed on to Slurm.
Status sbatch_constraint(const std::string& value, SubmitForm& form) {
  form.features.clear();
  form.passed_through.words.erase("constraint");
  if (value.find_first_of("|[]()*!") != std::string::npos) {
    give_to_slurm("constraint", value, form);
    return success();
  }
  for (const auto& some : split(value, '&')) {
    for (const auto& feature : split(some, ',')) form.features.push_back(feature);
  }
  return success();
}

Status sbatch_partition(const std::string& value, SubmitForm& form) {
  form.pools = split(value, ',');
  form.home_pools_only = true;
  return success();
}

Status sbatch_time(const std::string& value, SubmitForm& form) {
  const auto time = parse_sbatch_time(value);
  if (!time) return time.error();
  form.time_s = *time;
  return success();
}

Status sbatch_begin(const std::string& value, SubmitForm& form) {
  const auto now = std::time(nullptr);
  const auto time = parse_begin_time(value, now);
  if (!time) return time.error();
  form.begin_after_s = static_cast<std::uint64_t>(std::max<std::time_t>(0, *time - now));
  return success();
}

// Reads "USR1", "10@300", "B:USR1@60" or "RB:TERM". Hosts get the form "B:10@60", without R, which is for reservations.
Status sbatch_signal(const std::string& value, SubmitForm& form) {
  constexpr std::uint32_t usual_s = 60;
  constexpr std::uint32_t longest_s = 65'535;
  const auto colon = value.find(':');
  const auto flags = std::string_view(value).substr(0, colon == std::string::npos ? 0 : colon);
  const auto rest = std::string_view(value).substr(colon == std::string::npos ? 0 : colon + 1);
  const auto at = rest.find('@');
  const auto number = signal_number(rest.substr(0, at));
  const auto before_s =
      at == std::string_view::npos ? Result<std::uint32_t>(usual_s) : parse_count(rest.substr(at + 1));
  if (number < 1 || !before_s || *before_s > longest_s || flags.find_first_not_of("BRbr") != std::string_view::npos)
    return usage_error({ReasonCode::not_a_signal, {{"text", value}}});
  const bool to_script = flags.find_first_of("Bb") != std::string_view::npos;
  form.passed_through.signal = WarningSignal{static_cast<std::uint32_t>(number), *before_s, to_script};
  return success();
}

// Like slurmctld, ignores brackets, blanks and empty items, as in "[1-4]%2" and "1,2,".
Status sbatch_array(const std::string& value, SubmitForm& form) {
  auto text = value;
  std::erase_if(text, [](char c) { return c == '[' || c == ']' || c == ' '; });
  const auto percent = std::min(text.find('%'), text.size());
  const auto limit = text.substr(percent);
  std::string indices;
  for (const auto& item : split(std::string_view(text).substr(0, percent), ','))
    indices += (indices.empty() ? "" : ",") + item;
  return set_array(indices + (limit == "%" || limit == "%0" ? "" : limit), form);
}

Status sbatch_dependency(const std::string& value, SubmitForm& form) {
  form.dependencies.clear();
  if (value.empty() || value == "0") return success();
  auto words = parse_dependencies(value);
  if (!words) return words.error();
  form.dependencies = std::move(*words);
  return success();
}

// A folder within the current one travels with the job's files. Any other must exist at the host.
Status sbatch_chdir(const std::string& value, SubmitForm& form) {
  std::error_code error;
  const auto here = std::filesystem::current_path(error);
  const auto path = value.starts_with('/') ? std::filesystem::path(value).lexically_relative(here)
                                           : std::filesystem::path(value).lexically_normal();
  form.passed_through.chdir.reset();
  form.chdir.clear();
  if (error || path.empty() || *path.begin() == "..") {
    form.passed_through.chdir = (here / value).lexically_normal().string();
  } else {
    form.chdir = path == "." ? "" : path.string();
  }
  return success();
}

}  // namespace hansa::client
