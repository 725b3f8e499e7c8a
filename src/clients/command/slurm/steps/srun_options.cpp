#include "src/clients/command/slurm/steps/srun_options.hpp"

#include <algorithm>
#include <utility>

#include "src/api/job_options/sbatch_table.hpp"
#include "src/api/job_options/sbatch_values.hpp"

namespace hansa::client {
namespace {

// srun's own options. Where sbatch uses the same letter for another option, this table wins.
constexpr SbatchOption step_options[] = {
    {"accel-bind", 0, SbatchValue::needed},
    {"bcast", 0, SbatchValue::optional},
    {"cpu-bind", 0, SbatchValue::needed},
    {"disable-status", 'X', SbatchValue::none},
    {"epilog", 0, SbatchValue::needed},
    {"error", 'e', SbatchValue::needed},
    {"exact", 0, SbatchValue::none},
    {"export", 0, SbatchValue::needed},
    {"external-launcher", 0, SbatchValue::none},
    {"immediate", 'I', SbatchValue::optional},
    {"input", 'i', SbatchValue::needed},
    {"interactive", 0, SbatchValue::none},
    {"jobid", 0, SbatchValue::needed},
    {"kill-on-bad-exit", 'K', SbatchValue::optional},
    {"label", 'l', SbatchValue::none},
    {"mpi", 0, SbatchValue::needed},
    {"multi-prog", 0, SbatchValue::none},
    {"open-mode", 0, SbatchValue::needed},
    {"output", 'o', SbatchValue::needed},
    {"overlap", 0, SbatchValue::none},
    {"preserve-env", 'E', SbatchValue::none},
    {"prolog", 0, SbatchValue::needed},
    {"pty", 0, SbatchValue::none},
    {"quit-on-interrupt", 0, SbatchValue::none},
    {"relative", 'r', SbatchValue::needed},
    {"slurmd-debug", 0, SbatchValue::needed},
    {"task-epilog", 0, SbatchValue::needed},
    {"task-prolog", 0, SbatchValue::needed},
    {"threads", 'T', SbatchValue::needed},
    {"unbuffered", 'u', SbatchValue::none},
    {"wait", 'W', SbatchValue::needed},
    {"whole", 0, SbatchValue::none},
    {"x11", 0, SbatchValue::optional},
};

// Options that Slurm lacks. They apply to the allocation, not to the step.
constexpr SbatchOption session_options[] = {{"idle", 0, SbatchValue::needed},
                                            {"max-cost", 0, SbatchValue::needed},
                                            {"region", 0, SbatchValue::needed},
                                            {"travel", 0, SbatchValue::needed},
                                            {"workspace", 0, SbatchValue::needed}};

template <class Matches>
const SbatchOption* find_step_option(Matches matches) {
  const auto* found = std::find_if(std::begin(step_options), std::end(step_options), matches);
  return found == std::end(step_options) ? nullptr : found;
}

const SbatchOption* srun_option(const std::string& name) {
  for (const auto& option : session_options) {
    if (option.name == name) return &option;
  }
  if (const auto* own = find_step_option([&](const auto& option) { return option.name == name; })) return own;
  if (const auto* shared = find_sbatch_option(name)) return shared;
  return find_step_option([&](const auto& option) { return option.name.starts_with(name); });
}

const SbatchOption* srun_option(char letter) {
  const auto* own = find_step_option([&](const auto& option) { return option.letter == letter; });
  return own != nullptr ? own : find_sbatch_option(letter);
}

// This and read_short_options() return the option whose value is the next word, or null if there is none.
const SbatchOption* read_long_option(const std::string& word, Args& args) {
  const auto equals = word.find('=');
  const auto typed = word.substr(0, equals).substr(2);
  auto name = typed;
  std::replace(name.begin(), name.end(), '_', '-');  // older Slurm releases wrote --cpu_bind
  const auto* option = srun_option(name);
  args.given.emplace_back(option != nullptr ? std::string(option->name) : typed,
                          equals == std::string::npos ? "" : word.substr(equals + 1));
  return option != nullptr && option->value == SbatchValue::needed && equals == std::string::npos ? option : nullptr;
}

Result<const SbatchOption*> read_short_options(const std::string& word, Args& args) {
  for (std::size_t at = 1; at < word.size(); ++at) {
    const auto* option = srun_option(word[at]);
    if (option == nullptr) return usage_error(std::string("unknown option -") + word[at]);
    const bool is_flag = option->value == SbatchValue::none;
    args.given.emplace_back(option->name, is_flag ? "" : word.substr(at + 1));
    if (!is_flag) return option->value == SbatchValue::needed && at + 1 == word.size() ? option : nullptr;
  }
  return static_cast<const SbatchOption*>(nullptr);
}

// Replaces --tres-per-task by the equivalent plain options, because Slurm before 23.02 lacks it.
void spell_out_tres(Args& args) {
  for (auto& given : std::exchange(args.given, {})) {
    const auto plain = given.first == "tres-per-task" ? options_for_tres(given.second) : std::vector{given};
    args.given.insert(args.given.end(), plain.begin(), plain.end());
  }
}

bool is_honoured_by_jobs(const std::string& name) {
  const auto* option = find_sbatch_option(name);
  return option != nullptr && option->fate == SbatchFate::honoured;
}

}  // namespace

Result<Args> parse_srun(std::span<const std::string> words) {
  Args args;
  auto word = words.begin();
  for (; word != words.end() && word->size() > 1 && word->starts_with('-') && *word != "--"; ++word) {
    const auto open = word->starts_with("--") ? read_long_option(*word, args) : read_short_options(*word, args);
    if (!open) return open.error();
    if (*open == nullptr) continue;
    if (++word == words.end()) return usage_error("--" + args.given.back().first + " needs a value");
    args.given.back().second = *word;
  }
  spell_out_tres(args);
  args.words.assign(word != words.end() && *word == "--" ? word + 1 : word, words.end());
  return args;
}

bool is_srun_option(const std::string& name) {
  return srun_option(name) != nullptr;
}

std::vector<std::string> as_words(const Args& args) {
  std::vector<std::string> words;
  for (const auto& [name, value] : args.given) {
    const auto* option = srun_option(name);
    const bool is_bare = value.empty() && (option == nullptr || option->value != SbatchValue::needed);
    words.push_back("--" + name + (is_bare ? "" : "=" + value));
  }
  words.insert(words.end(), args.words.begin(), args.words.end());
  return words;
}

std::string name_of_step(const Args& args) {
  return args.last("job-name").value_or(args.words[0].substr(args.words[0].rfind('/') + 1));
}

Args allocation_options(const Args& args) {
  Args options{.given = args.given};
  std::erase_if(options.given, [](const auto& given) {
    return given.first == "chdir" || given.first == "clusters" || given.first == "container-workdir" ||
           (given.first.contains("container-") && !is_honoured_by_jobs(given.first)) ||
           find_step_option([&](const auto& option) { return option.name == given.first; }) != nullptr;
  });
  return options;
}

}  // namespace hansa::client
