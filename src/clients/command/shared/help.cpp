#include <algorithm>
#include <sstream>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/shared/actions.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t help_column = 30;
constexpr std::size_t help_width = 100;

struct OptionGroup {
  std::string_view heading;  // ends with "options:", by which deploy/packages/manual.py finds it
  std::string_view names;
};

// A test fails for an option of submit that no group names.
constexpr OptionGroup job_option_groups[] = {
    {N_("common options:"), "name gpus gpu cpus mem time image input output wrap wait test-only help"},
    {N_("hardware options:"), "nodes ntasks exclusive pool gpu-memory pflops arch variant"},
    {N_("file and data options:"),
     "workdir in-place stdout stderr dataset output-dataset mount workspace workspace-copy links strict"},
    {N_("software and container options:"),
     "setup export propagate container-image container-workdir container-writable container-readonly "
     "container-remap-root container-entrypoint"},
    {N_("placement and cost options:"),
     "sites exclude region within label travel as-guest prefer deadline speed max-cost account"},
    {N_("array and dependency options:"), "array dependency hold"},
    {N_("spot and restart options:"), "reclaimable checkpoint retries requeue on-partition lease"},
    {N_("session and service options:"), "reach port idle serve replicas health start-timeout sticky allow-origin"},
    {N_("scripting options:"), "parsable json idempotency-key"},
};

bool takes_job_options(const Verb& verb) {
  return verb.name == "submit" || verb.name == "quote";
}

// Wraps an option's help text at help_width. Chinese text may break between any two characters.
std::string wrapped(std::string_view help) {
  auto line = cut_to_width(help, help_width - help_column);
  if (line.size() == help.size()) return line;
  const auto space = std::min(help.rfind(' ', line.size()), help.find(' ', line.size()));
  const bool at_space = space != std::string_view::npos && (help[line.size()] & 0x80) == 0;
  if (!at_space && (help[line.size()] & 0x80) == 0) return std::string(help);  // one long word
  if (at_space) line = help.substr(0, space);
  return line + "\n" + std::string(help_column, ' ') + wrapped(help.substr(line.size() + (at_space ? 1 : 0)));
}

std::string help_of_option(const Option& option) {
  std::string left = option.letter != 0 ? "  -" + std::string(1, option.letter) + ", " : "      ";
  left += "--" + std::string(option.name) + (option.value.empty() || option.joins_value() ? "" : " ") +
          std::string(option.value);
  const auto width = shown_width(left);
  return left + (width < help_column ? std::string(help_column - width, ' ') : "\n" + std::string(help_column, ' ')) +
         wrapped(tr(option.help)) + "\n";
}

std::string usage_of_action(const Verb& verb, std::string_view action) {
  std::string usage;
  for (const auto& form : forms_of(verb)) {
    if (form.action == action) usage.append(usage.empty() ? "" : " | ").append(form.text);
  }
  return usage;
}

// Either the action's usage names the option, or the option's help names the action, as in "object, correct: why".
bool is_option_of_action(const Option& option, const Verb& verb, std::string_view action) {
  if (option.name == "help" || option.name == "json" || option.name == "yes") return true;
  if (option.name == "noheader") return h_means_noheader(verb, {.words = {std::string(action)}});
  const auto usage = usage_of_action(verb, action) + " ";
  const auto name = "--" + std::string(option.name);
  if (usage.contains(name + " ") || usage.contains(name + "]")) return true;
  std::string label(option.help.substr(0, option.help.find(':')));
  std::erase(label, ' ');
  const auto named = split(label, ',');
  if (!action_in(verb, named).empty()) return std::ranges::count(named, action) > 0;
  if (option.name == "since" || option.name == "until") return false;  // these count only where the usage names them
  return usage.contains("[options]");
}

std::string help_of_job_options() {
  const auto options = submit_options();
  std::string text;
  for (const auto& [heading, names] : job_option_groups) {
    text += "\n" + tr(heading) + "\n";
    for (const auto& name : split(names, ' ')) {
      const auto option = std::ranges::find(options, std::string_view(name), &Option::name);
      if (option != options.end()) text += help_of_option(*option);
    }
  }
  return text;
}

std::string help_of_options(const Verb& verb, std::string_view action) {
  if (takes_job_options(verb)) return help_of_job_options();
  std::string text = verb.options.empty() ? "" : tr("\noptions:\n");
  for (const auto& option : verb.options) {
    if (action.empty() || is_option_of_action(option, verb, action)) text += help_of_option(option);
  }
  return text;
}

std::string examples_of_command(const Verb& verb, const std::string& command) {
  std::istringstream lines{std::string(verb.examples)};
  std::string examples;
  for (std::string line; std::getline(lines, line);) {
    if ((line + " ").starts_with("  " + command + " ")) examples += line + "\n";
  }
  return examples;
}

std::size_t typing_mistakes(std::string_view typed, std::string_view meant) {
  std::vector counts(typed.size() + 1, std::vector<std::size_t>(meant.size() + 1));
  for (std::size_t i = 0; i <= typed.size(); ++i) {
    for (std::size_t k = 0; k <= meant.size(); ++k) {
      auto& count = counts[i][k] = i + k;
      if (i == 0 || k == 0) continue;
      const std::size_t replaced = typed[i - 1] == meant[k - 1] ? 0 : 1;
      count = std::min({counts[i - 1][k] + 1, counts[i][k - 1] + 1, counts[i - 1][k - 1] + replaced});
      if (i > 1 && k > 1 && typed[i - 1] == meant[k - 2] && typed[i - 2] == meant[k - 1])
        count = std::min(count, counts[i - 2][k - 2] + 1);
    }
  }
  return counts.back().back();
}

}  // namespace

std::span<const Option> options_of(const Verb& verb) {
  return takes_job_options(verb) ? submit_options() : verb.options;
}

std::string command_of(const Verb& verb) {
  return (verb.is_alias ? "hansa-" : "hansa ") + std::string(verb.name);
}

std::string help_of(const Verb& verb, std::string_view action) {
  const auto command = command_of(verb);
  const auto usage = action.empty() ? std::string(verb.usage) : usage_of_action(verb, action);
  std::string text = command + ": " + tr(verb.summary) + "\n\n" + tr("usage: ") + command + (usage.empty() ? "" : " ") +
                     usage + "\n" + help_of_options(verb, action);
  if (!verb.further.empty()) text += "\n" + tr(verb.further);
  const auto examples =
      action.empty() ? std::string(verb.examples) : examples_of_command(verb, command + " " + std::string(action));
  return examples.empty() ? text : text + tr("\nexamples:\n") + examples;
}

std::string similar_verbs(std::string_view typed, std::span<const VerbGroup> groups) {
  constexpr std::size_t letters_max = 32;
  std::string word(typed.substr(0, letters_max));
  std::ranges::transform(word, word.begin(), [](unsigned char letter) { return std::tolower(letter); });
  std::size_t fewest = word.size() > 4 ? 2 : 1;
  std::string names;
  for (const auto& group : groups) {
    for (const auto& verb : group.verbs) {
      auto mistakes = typing_mistakes(word, verb.name);
      if (word.size() > 2 && verb.name.starts_with(word)) mistakes = std::min<std::size_t>(mistakes, 1);
      if (mistakes > fewest) continue;
      if (mistakes < fewest) names.clear();
      fewest = mistakes;
      names.append(names.empty() ? "" : ", ").append(verb.name);
    }
  }
  return names;
}

std::string help_of_all(std::span<const VerbGroup> groups) {
  std::string text =
      tr("hansa: submit jobs to a federation of sites and follow them\n\nusage: hansa VERB [options] …\n");
  for (const auto& group : groups) {
    text += "\n" + tr(group.heading) + "\n";
    for (const auto& verb : group.verbs)
      text += "  " + std::string(verb.name) + std::string(12 - verb.name.size(), ' ') + tr(verb.summary) + "\n";
  }
  return text +
         tr("\nhansa VERB --help shows the options and examples of a verb. A job's id is written as in wujiang-1042;\n"
            "a number alone means a job of this site. hansa connects to the daemon at $HANSA_SOCKET, else at\n"
            "$HANSA_URL with $HANSA_TOKEN, else at the site of hansa login, else at\n{}.\nexample: hansa submit "
            "train.sh && hansa queue --me\n",
            system_socket);
}

}  // namespace hansa::client
