// Reads ~/.bashrc and the other startup files of a shell. One that only sets up conda is sent with the environment.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

// Whether line `at` begins one of the usual tests that leave the file when the shell is not interactive.
bool ends_for_scripts(const std::vector<std::string>& lines, std::size_t at) {
  std::string text;
  for (auto i = at; i < std::min(lines.size(), at + 4); ++i) text += lines[i];
  std::erase_if(text, [](char c) { return std::string_view(" \t\"[]").contains(c); });
  const auto forms = {"case$-in*i*);;*)return", "-z$PS1&&return", "$-!=*i*&&return", "$-==*i*||return"};
  return std::ranges::any_of(forms, [&](const char* form) { return text.starts_with(form); });
}

std::string without_last_comment(const std::string& line) {
  auto before = line.substr(0, line.find(" # "));
  const auto next = shell_commands(before + "\n:");
  return !next.empty() && next.back().words == std::vector<std::string>{":"} ? before : line;
}

// Returns the lines of a startup file that a non-interactive shell runs. Drops comments and aliases, for privacy.
std::string as_scripts_read_it(const std::string& text) {
  const auto lines = split_at_any(text, "\n");
  std::string kept;
  for (std::size_t i = 0; i < lines.size() && !ends_for_scripts(lines, i); ++i) {
    const auto commands = shell_commands(lines[i]);
    if (commands.empty()) continue;
    const bool is_alias = commands.size() == 1 && !commands[0].words.empty() && commands[0].words[0] == "alias";
    kept.append(is_alias ? ":" : without_last_comment(lines[i])).append("\n");
  }
  return kept;
}

bool is_plain_variable(const std::string& word) {
  const auto name = word.substr(0, name_length(word));
  return name.starts_with("HIST") || is_among(name,
                                              " PATH PS1 EDITOR VISUAL PAGER LANG LC_ALL __conda_setup __mamba_setup "
                                              "CONDA_EXE CONDA_ENVS_PATH CONDA_ENVS_DIRS MAMBA_EXE MAMBA_ROOT_PREFIX ");
}

bool only_sets_up_conda(std::vector<std::string> words, const TextScope& scope, NeedCollector& found) {
  while (!words.empty() && is_among(words[0], " if then else elif do ! export ")) words.erase(words.begin());
  if (std::ranges::all_of(words, is_plain_variable)) return true;
  const auto name = words[0].substr(words[0].rfind('/') + 1);
  const auto operand = words.size() > 1 ? words[1] : "";
  if (name == "eval")
    return operand.find("conda") != operand.npos || operand.find("mamba") != operand.npos ||
           operand.find("MAMBA_EXE") != operand.npos;
  // Red Hat's default .bashrc loops over ~/.bashrc.d, which does nothing if that folder is missing.
  if (name == "for") return words.back() == "~/.bashrc.d/*" && !path_exists(found.around().home + "/.bashrc.d");
  if (!is_among(name, " source . ")) return is_among(name, " : [ [[ test fi done unset shopt conda mamba micromamba ");
  const auto file = scope.path_of(expand_word(operand, scope, found));
  return file.starts_with("/etc/") || !path_exists(file) || !environment_of_program(file).empty() ||
         is_startup_file(file, found.around().home);
}

}  // namespace

bool is_startup_file(const std::string& path, const std::string& home) {
  return staging::parent_of(path) == plain_path(home) &&
         is_among(path.substr(path.rfind('/') + 1),
                  " .bashrc .bash_profile .bash_login .profile .bash_aliases .zshrc ");
}

bool read_startup_file(const std::string& word, TextScope& scope, NeedCollector& found) {
  const auto path = scope.path_of(word);
  if (!is_startup_file(path, found.around().home)) return false;
  if (found.needs.single_files.contains(path)) return true;
  const auto saved = found.read_once(path, program_text_bytes_max);
  if (!saved) return false;
  const auto text = as_scripts_read_it(*saved);
  const bool is_plain = std::ranges::all_of(shell_commands(text), [&](const ShellCommand& command) {
    return command.document.empty() && only_sets_up_conda(command.words, scope, found);
  });
  found.add({NeedKind::home, tr("names {}", staging::in_quotes(path)), path}, scope);
  if (is_plain && !is_within_any(path, found.around().mounted)) found.needs.single_files[path] = text;
  auto inside = scope.for_file(path);
  inside.is_startup = true;
  read_shell(text, inside, found);
  inside.variables["0"] = scope.variable("0");
  scope.variables = std::move(inside.variables);
  return true;
}

void read_login_files(TextScope& scope, NeedCollector& found) {
  for (const auto* name : {"/.bash_profile", "/.bash_login", "/.profile"}) {
    if (read_startup_file(scope.variable("HOME") + name, scope, found)) return;
  }
}

}  // namespace hansa::client
