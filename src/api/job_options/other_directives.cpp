#include "src/api/job_options/other_directives.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "src/api/job_options/formats.hpp"

namespace hansa::client {
namespace {

using Words = std::vector<std::string>;

struct OtherOption {
  char letter = 0;
  std::string_view name;
  bool has_value = true;
  std::string_view sbatch = {};  // the equivalent sbatch option; ignored if neither this nor `translate` is set
  void (*translate)(const std::string& value, Words& out) = nullptr;
};

void add(std::string_view option, std::string_view value, Words& out) {
  out.push_back("--" + std::string(option) + (value.empty() ? "" : "=" + std::string(value)));
}

std::uint32_t number_at(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Translates the value of PBS's "nodes=", such as "2:ppn=8", "1:ppn=4+2:ppn=8" or "node7:gpus=2".
void add_pbs_nodes(std::string text, Words& out) {
  std::replace(text.begin(), text.end(), '+', ':');
  std::uint64_t nodes = 0;
  std::uint64_t tasks_per_node = 0;
  std::string hosts;
  for (const auto& part : split(text, ':')) {
    if (part.starts_with("gpus=")) {
      add("gpus-per-node", part.substr(5), out);
    } else if (part.starts_with("ppn=")) {
      tasks_per_node += number_at(part.substr(4));
    } else if (std::isdigit(static_cast<unsigned char>(part.front())) != 0) {
      nodes += number_at(part);
    } else {
      hosts += (hosts.empty() ? "" : ",") + part;
    }
  }
  if (nodes > 0) add("nodes", std::to_string(nodes), out);
  if (tasks_per_node > 0) add("ntasks", std::to_string(tasks_per_node * std::max<std::uint64_t>(1, nodes)), out);
  if (!hosts.empty()) add("nodelist", hosts, out);
}

struct PbsResource {
  std::string_view name;  // includes the "=" at its end
  std::string_view sbatch;
};
constexpr PbsResource pbs_resources[] = {
    {"cput=", "time"},     {"file=", "tmp"},      {"mem=", "mem"},    {"mpiprocs=", "ntasks-per-node"},
    {"ncpus=", "mincpus"}, {"nice=", "nice"},     {"pcput=", "time"}, {"proc=", "constraint"},
    {"select=", "nodes"},  {"walltime=", "time"},
};

// Ignores unknown PBS resources, as sbatch does.
void add_pbs_resource(std::string_view resource, Words& out) {
  constexpr std::string_view accelerators = "naccelerators=";
  if (resource == "accelerator=true" || resource == "accelerator=True") add("gres", "gpu:1", out);
  if (resource.starts_with(accelerators)) {
    add("gres", "gpu:" + std::string(resource.substr(accelerators.size())), out);
  }
  for (const auto& known : pbs_resources) {
    if (resource.starts_with(known.name) && resource.size() > known.name.size())
      add(known.sbatch, resource.substr(known.name.size()), out);
  }
}

// A chunk of PBS Pro: "select=2:ncpus=8:mpiprocs=4".
void add_pbs_chunk(const std::string& chunk, Words& out) {
  std::uint32_t cores = 0;
  std::uint32_t tasks = 0;
  for (const auto& resource : split(chunk, ':')) {
    if (resource.starts_with("ncpus=")) cores = number_at(resource.substr(6));
    if (resource.starts_with("mpiprocs=")) tasks = number_at(resource.substr(9));
    add_pbs_resource(resource, out);
  }
  if (tasks > 0 && cores > tasks) add("cpus-per-task", std::to_string(cores / tasks), out);
}

void add_pbs_resources(const std::string& value, Words& out) {
  for (const auto& item : split(value, ',')) {
    if (item.starts_with("nodes=")) {
      add_pbs_nodes(item.substr(6), out);
    } else if (item.starts_with("select=")) {
      add_pbs_chunk(item, out);
    } else {
      add_pbs_resource(item, out);
    }
  }
}

void add_pbs_attributes(const std::string& value, Words& out) {
  if (value.starts_with("depend=")) add("dependency", value.substr(7), out);
}

void add_bsub_hosts(const std::string& value, Words& out) {
  auto hosts = value;
  std::replace(hosts.begin(), hosts.end(), ' ', ',');
  add("nodelist", hosts, out);
}

// The value is in KiB, unless it has a unit.
void add_bsub_memory(const std::string& value, Words& out) {
  const bool has_unit = value.empty() || std::isdigit(static_cast<unsigned char>(value.back())) == 0;
  add("mem-per-cpu", value + (has_unit ? "" : "K"), out);
}

// The value is "8", or "4,8" for a minimum and a maximum. The maximum is used.
void add_bsub_tasks(const std::string& value, Words& out) {
  add("ntasks", value.substr(value.contains(',') ? value.find(',') + 1 : 0), out);
}

constexpr OtherOption pbs_options[] = {
    {'a', "start_time", true, "begin"},
    {'A', "account", true, "account"},
    {'c', "checkpoint"},
    {'C', "working_dir"},
    {'e', "error", true, "error"},
    {'h', "hold", false, "hold"},
    {'I', "interactive", false},
    {'j', "join"},
    {'J', "job_array", true, "array"},
    {'k', "keep"},
    {'l', "resource_list", true, {}, add_pbs_resources},
    {'m', "mail_options", true, "mail-type"},
    {'M', "mail_user_list", true, "mail-user"},
    {'N', "job_name", true, "job-name"},
    {'o', "out", true, "output"},
    {'p', "priority", true, "nice"},
    {'q', "destination", true, "partition"},
    {'r', "rerunable"},
    {'S', "script_path"},
    {'t', "array", true, "array"},
    {'u', "running_user"},
    {'v', "variable_list", true, "export"},
    {'V', "all_env", false},
    {'W', "attributes", true, {}, add_pbs_attributes},
    {'z', "no_std", false},
};

constexpr OtherOption bsub_options[] = {
    {'c', "cwd", true, "chdir"},
    {'e', "error_file", true, "error"},
    {'J', "job_name", true, "job-name"},
    {'m', "hostname", true, {}, add_bsub_hosts},
    {'M', "memory_limit", true, {}, add_bsub_memory},
    {'n', "tasks", true, {}, add_bsub_tasks},
    {'o', "output_file", true, "output"},
    {'q', "queue_name", true, "partition"},
    {'W', "time", true, "time"},
    {'x', "exclusive", false, "exclusive"},
};

class Translator {
 public:
  Translator(std::string_view mark, std::span<const OtherOption> known) : mark_(mark), known_(known) {}

  TranslatedLines run(const std::vector<DirectiveLine>& lines) {
    for (const auto& line : lines) {
      DirectiveLine translated{.number = line.number, .words = {}};
      std::span<const std::string> rest = line.words;
      while (!rest.empty()) take(rest, translated.words);
      if (!translated.words.empty()) out_.lines.push_back(std::move(translated));
    }
    return std::move(out_);
  }

 private:
  // One option with its value, written as "-q gpu", "-qgpu", "--destination=gpu" or, by LSF, "-cwd gpu".
  void take(std::span<const std::string>& rest, Words& out) {
    const std::string_view word = rest.front();
    rest = rest.subspan(1);
    const bool is_long = word.starts_with("--") || word == "-cwd";
    const auto name = word.substr(std::min(word.find_first_not_of('-'), word.size()));
    const auto equals = is_long ? std::min(name.find('='), name.size()) : std::size_t{1};
    const auto known = std::find_if(known_.begin(), known_.end(), [&](const OtherOption& option) {
      return is_long ? option.name == name.substr(0, equals) : !name.empty() && option.letter == name.front();
    });
    if (known == known_.end() || !word.starts_with('-')) return leave_out(word, rest);
    if (!known->has_value) return give(*known, {}, out);
    std::string value(name.size() > equals ? name.substr(equals + (is_long ? 1 : 0)) : std::string_view{});
    if (value.empty() && !rest.empty()) {
      value = rest.front();
      rest = rest.subspan(1);
    }
    give(*known, value, out);
  }

  static void give(const OtherOption& option, const std::string& value, Words& out) {
    if (option.translate != nullptr) {
      option.translate(value, out);
    } else if (!option.sbatch.empty()) {
      add(option.sbatch, value, out);
    }
  }

  void leave_out(std::string_view word, std::span<const std::string>& rest) {
    out_.left_out.push_back(std::string(mark_) + " " + std::string(word));
    while (!rest.empty() && !rest.front().starts_with('-')) rest = rest.subspan(1);
  }

  std::string_view mark_;
  std::span<const OtherOption> known_;
  TranslatedLines out_;
};

}  // namespace

TranslatedLines translate_other_directives(const Directives& directives) {
  if (!directives.bsub.empty()) return Translator("#BSUB", bsub_options).run(directives.bsub);
  return Translator("#PBS", pbs_options).run(directives.pbs);
}

}  // namespace hansa::client
