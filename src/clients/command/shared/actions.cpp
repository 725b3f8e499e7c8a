#include "src/clients/command/shared/actions.hpp"

#include <algorithm>

#include "src/api/job_options/formats.hpp"

namespace hansa::client {
namespace {

UsageForm usage_form(std::string_view text) {
  auto word = text.substr(text.starts_with('[') ? 1 : 0);
  word = word.substr(0, word.find_first_of(" ]"));
  const bool is_action = !word.empty() && word.front() >= 'a' && word.front() <= 'z' && word != "options";
  return {.text = std::string(text), .action = std::string(is_action ? word : "")};
}

// A bar within brackets separates the options of one form, as in "statement [--csv | --print]".
std::size_t length_of_first_form(std::string_view usage, std::string_view next_line) {
  int depth = 0;
  for (std::size_t at = 0; at < usage.size(); ++at) {
    if (usage[at] == '[') ++depth;
    if (usage[at] == ']') --depth;
    if (depth == 0 && (usage.substr(at).starts_with(" | ") || usage.substr(at).starts_with(next_line))) return at;
  }
  return usage.size();
}

}  // namespace

std::vector<UsageForm> forms_of(const Verb& verb) {
  if (verb.is_alias) return {{.text = std::string(verb.usage)}};  // Slurm's commands have one help each
  const auto next_line = "\n       " + command_of(verb) + " ";
  std::vector<UsageForm> forms;
  for (auto rest = verb.usage;;) {
    const auto length = length_of_first_form(rest, next_line);
    forms.push_back(usage_form(rest.substr(0, length)));
    if (length == rest.size()) return forms;
    rest.remove_prefix(length + (rest[length] == '\n' ? next_line.size() : std::string_view(" | ").size()));
  }
}

std::string action_in(const Verb& verb, std::span<const std::string> words) {
  const bool is_action = !words.empty() && std::ranges::count(forms_of(verb), words.front(), &UsageForm::action) > 0;
  return is_action ? words.front() : "";
}

bool h_means_noheader(const Verb& verb, const Args& args) {
  const auto is_short_noheader = [](const Option& option) { return option.name == "noheader" && option.letter == 'h'; };
  if (std::ranges::none_of(verb.options, is_short_noheader)) return false;
  if (std::ranges::count(verb.options, "list", &Option::name) > 0) return args.has("list");
  const auto action = action_in(verb, args.words);
  const auto is_other_option = [](const auto& given) { return given.first != "help"; };
  if (args.words.size() > (action.empty() ? 0 : 1) || std::ranges::any_of(args.given, is_other_option)) return true;
  return std::ranges::any_of(forms_of(verb), [&](const UsageForm& form) {
    const bool is_meant = form.action == action || (args.words.empty() && form.text.starts_with('['));
    return is_meant && (form.action.empty() || std::ranges::count(split(verb.listings, ' '), form.action) > 0);
  });
}

}  // namespace hansa::client
