#include "src/platform/templates/command.hpp"

#include <algorithm>

#include "hansa/types/datasets.hpp"
#include "messages/templates.hpp"

namespace hansa::templates {
namespace {

bool is_option_name(std::string_view text) {
  const auto belongs = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  return !text.empty() && std::all_of(text.begin(), text.end(), belongs);
}

Result<Argument> parse_argument(const std::string& word, const std::vector<Field>& fields) {
  const auto brace = word.find('{');
  const auto prefix = word.substr(0, brace);
  const bool may_precede = prefix.empty() || (prefix.ends_with('=') && is_option_name(prefix.substr(0, brace - 1)));
  for (const auto& field : fields) {
    const auto placeholder = "{" + field.name + "}";
    if (may_precede && word == prefix + placeholder) return Argument{prefix, field};
    if (!word.contains(placeholder)) continue;
    return usage_error({ReasonCode::placeholder_inside_argument, {{"placeholder", placeholder}, {"word", word}}});
  }
  if (may_precede && word.ends_with('}') && is_option_name(word.substr(brace + 1, word.size() - brace - 2)))
    return usage_error({ReasonCode::placeholder_unknown, {{"word", word}}});
  return Argument{word};
}

// Programs that run their first operand.
bool is_interpreter(const Argument& argument) {
  constexpr std::string_view names[] = {
      "sh",     "ash",  "bash", "dash",    "ksh",   "mksh",   "zsh",    "csh",  "tcsh",    "fish",  "pwsh",
      "python", "pypy", "perl", "ruby",    "php",   "lua",    "tclsh",  "node", "nodejs",  "awk",   "gawk",
      "mawk",   "sed",  "R",    "Rscript", "julia", "octave", "matlab", "env",  "busybox", "nohup", "xargs"};
  auto name = argument.text.substr(argument.text.rfind('/') + 1);
  name.erase(name.find_last_not_of("0123456789.") + 1);
  return std::find(std::begin(names), std::end(names), name) != std::end(names);
}

// Whether the option takes the next word as its value, as in "bash -eo pipefail". That word is then not the program.
bool takes_setting(const std::string& option) {
  return option.find_last_of("oOWX") == option.size() - 1 || option == "--rcfile" || option == "--init-file";
}

bool is_assignment(const std::string& word) {
  const auto sign = word.find('=');
  return sign != std::string::npos && is_option_name(word.substr(0, sign));
}

bool awaits_program(const Command& before) {
  const auto count = before.size();
  const bool names_script = count >= 4 && is_interpreter(before[count - 4]) && before[count - 3].text.ends_with('c');
  if (names_script && is_interpreter(before.back())) return false;  // "sh -c SCRIPT sh": the last one is only $0
  bool awaits = true;
  bool is_setting = false;
  bool is_code = false;
  for (const auto& argument : before) {
    const bool is_option = argument.text.starts_with('-');
    const bool sets = is_setting || (!is_code && is_assignment(argument.text));
    awaits = is_interpreter(argument) || (awaits && (is_option || sets));
    is_setting = is_option && takes_setting(argument.text);
    is_code = is_option && (argument.text.ends_with('c') || argument.text.ends_with('e'));
  }
  return awaits;
}

bool uses_field(const Command& command, const Field& field) {
  const auto has_it = [&](const Argument& each) { return each.field && each.field->name == field.name; };
  return std::any_of(command.begin(), command.end(), has_it);
}

}  // namespace

Result<Command> parse_command(const std::vector<std::string>& words, const std::vector<Field>& fields) {
  Command command;
  for (const auto& word : words) {
    auto argument = parse_argument(word, fields);
    if (!argument) return argument.error();
    if (argument->field && argument->field->type != FieldType::choice && awaits_program(command))
      return usage_error({ReasonCode::placeholder_as_program, {{"word", word}}});
    command.push_back(std::move(*argument));
  }
  for (const auto& field : fields) {
    if (!uses_field(command, field))
      return usage_error(
          {ReasonCode::template_field_unused, {{"name", field.name}, {"placeholder", "{" + field.name + "}"}}});
  }
  return command;
}

// Only the host knows a data set's path. So a command with data sets runs in a script that reads each from a variable.
client::Work fill_command(const Command& command, const Values& values) {
  client::Work work;
  std::string line;
  bool has_datasets = false;
  for (const auto& [text, field] : command) {
    const auto value = field && values.contains(field->name) ? values.at(field->name) : "";
    const bool is_dataset = field && field->type == FieldType::dataset && !value.empty();
    work.arguments.push_back(is_dataset ? text : text + value);
    const auto path = is_dataset ? "$" + dataset_variable(value.substr(0, value.find('@'))) : "";
    line += " \"${" + std::to_string(work.arguments.size()) + "}" + path + "\"";
    has_datasets = has_datasets || is_dataset;
  }
  if (has_datasets) work.script = "#!/bin/sh\nexec" + line + "\n";
  return work;
}

}  // namespace hansa::templates
