// The command of a template: a list of arguments, of which some end with the value of a field.
//
// Values travel as the job's arguments. No shell and no reader of directives parses them.
#pragma once

#include <map>

#include "src/api/job_options/work.hpp"
#include "src/platform/templates/fields.hpp"

namespace hansa::templates {

struct Argument {
  std::string text;
  std::optional<Field> field{};  // its value is appended to `text`
};

using Command = std::vector<Argument>;
using Values = std::map<std::string, std::string>;  // checked values, by the field's name

// A field is written "{name}" or "--option={name}". The program's name may be a field only if that has fixed choices.
Result<Command> parse_command(const std::vector<std::string>& words, const std::vector<Field>& fields);
// A field without a value adds nothing to its argument.
client::Work fill_command(const Command& command, const Values& values);

}  // namespace hansa::templates
