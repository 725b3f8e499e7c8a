// What --help prints, from the table of verbs.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/client/command/verb.hpp"
#include "src/client/text/text_width.hpp"
#include "src/job_description/submit_form.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t help_column = 30;
constexpr std::size_t help_width = 100;

// What is said of an option, in lines that end before the screen does. Chinese may break anywhere.
std::string wrapped(std::string_view help) {
  auto line = cut_to_width(help, help_width - help_column);
  if (line.size() == help.size()) return line;
  const auto space = std::min(help.rfind(' ', line.size()), help.find(' ', line.size()));
  const bool at_space = space != std::string_view::npos && (help[line.size()] & 0x80) == 0;
  if (!at_space && (help[line.size()] & 0x80) == 0) return std::string(help);  // one long word
  if (at_space) line = help.substr(0, space);
  return line + "\n" + std::string(help_column, ' ') + wrapped(help.substr(line.size() + (at_space ? 1 : 0)));
}

}  // namespace

std::span<const Option> options_of(const Verb& verb) {
  return verb.name == "submit" || verb.name == "quote" ? submit_options() : verb.options;
}

std::string command_of(const Verb& verb) {
  return (verb.is_alias ? "hansa-" : "hansa ") + std::string(verb.name);
}

std::string help_of(const Verb& verb) {
  const auto command = command_of(verb);
  std::string text = command + ": " + tr(verb.summary) + "\n\n" + tr("usage: ") + command +
                     (verb.usage.empty() ? "" : " ") + std::string(verb.usage) + "\n" +
                     (options_of(verb).empty() ? "" : tr("\noptions:\n"));
  for (const auto& option : options_of(verb)) {
    std::string left = option.letter ? "  -" + std::string(1, option.letter) + ", " : "      ";
    left += "--" + std::string(option.name) + (option.value.empty() || option.joins_value() ? "" : " ") +
            std::string(option.value);
    const auto width = shown_width(left);
    text += left + (width < help_column ? std::string(help_column - width, ' ') : "\n" + std::string(help_column, ' '));
    text += wrapped(tr(option.help)) + "\n";
  }
  if (!verb.further.empty()) text += "\n" + tr(verb.further);
  return text + tr("\nexamples:\n") + std::string(verb.examples);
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
