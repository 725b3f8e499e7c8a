// What well-known commands use without naming it.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/bundle/files.hpp"
#include "src/job_description/needs/need_collector.hpp"
#include "src/job_description/shell_words.hpp"

namespace hansa::client {
namespace {

// Variables are written $(NAME) there, and each line of a recipe has a shell of its own.
void read_makefile(const std::string& word, const TextScope& scope, NeedCollector& found) {
  const auto file = found.note_path(word, scope, PathUse::read);
  read_named_file(file, scope, found);
  for (auto line : split_at_any(found.read_once(file, program_text_bytes_max).value_or(""), "\r\n")) {
    if (!line.starts_with('\t')) continue;
    for (auto at = line.find("$("); at != line.npos; at = line.find("$(", at + 2)) {
      const auto end = at + 2 + name_length(std::string_view(line).substr(at + 2));
      if (line[end] == ')') line.replace(end, 1, "}").replace(at, 2, "${");
    }
    auto recipe = scope.for_file(file);
    read_shell(line.erase(0, line.find_first_not_of("\t@-+")), recipe, found);
  }
}

void note_make(const std::vector<std::string>& words, TextScope scope, NeedCollector& found) {
  std::vector<std::string> names{"GNUmakefile", "makefile", "Makefile"};
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "-C") scope.folder = scope.resolve(words[i]);
    if (words[i - 1] == "-f") names = {words[i]};
  }
  for (const auto& name : names) read_makefile(name, scope, found);
}

// The write-back refuses worktrees, whose files name paths of the host.
void note_git(const std::string& verb, const TextScope& scope, NeedCollector& found) {
  if (verb == "worktree") found.add({.text = tr("uses {}", "git worktree")}, scope);
  if (!is_among(verb, " clone init --version ")) found.note_repository(scope);
}

// `conda run -n base` needs only the installation of conda itself, which is judged as a program.
bool conda_chooses_environment(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto& word = words[i];
    if (is_among(word, " activate create ")) return true;
    if (is_among(word, " -n --name ")) return i + 1 == words.size() || words[i + 1] != "base";
    if (word.starts_with("-n") || word.starts_with("--name=")) return !is_among(word, " -nbase --name=base ");
  }
  return false;
}

bool activates_by_name(const std::string& name, const std::vector<std::string>& words) {
  if (name == "spack") return std::ranges::any_of(words, [](const auto& w) { return is_among(w, " load activate "); });
  if (!is_among(name, " source . ") || words.empty()) return name == "workon";
  return words[0] == "activate" || (words[0].ends_with("/activate") && words.size() > 1 && words[1] != "base");
}

// The conda of an image finds environments below the user's home too.
void note_named_environment(const std::string& command, const TextScope& scope, NeedCollector& found) {
  found.add({.kind = NeedKind::environment, .text = tr("uses {}", staging::in_quotes(without_marks(command)))}, scope);
  for (const auto& word : split_at_any(command, " =")) {
    const auto folder = scope.variable("HOME") + "/.conda/envs/" + word;
    if (path_exists(without_marks(folder) + "/conda-meta")) found.note_path(folder, scope, PathUse::handled);
  }
}

}  // namespace

void note_habits(const std::string& name, const std::string& arguments, const TextScope& scope, NeedCollector& found) {
  const auto words = found.split_paths(arguments, " ");
  const auto verb = words.empty() ? "" : words.front();
  const bool is_conda = is_among(name, " conda mamba micromamba ");
  if (is_conda ? conda_chooses_environment(words) : activates_by_name(name, words))
    note_named_environment(name + " " + arguments, scope, found);
  if (is_conda ? std::ranges::count(words, "create") > 0 : name == "spack" && verb == "install")
    found.needs.makes_environment = true;
  const bool calls_pip = name != "echo" && arguments.find("pip install") != arguments.npos;
  if (calls_pip || ((is_conda || name.starts_with("pip")) && verb == "install")) found.needs.installs_packages = true;
  if (name == "make") note_make(words, scope, found);
  if (name == "git") note_git(verb, scope, found);
  if (name == "mkdir") {
    for (const auto& word : words) found.made_folders.insert(plain_path(without_marks(scope.resolve(word))));
  }
  if (!is_among(name, " curl wget nc ") || found.starts_servers) return;
  for (const auto* address : {"localhost", "127.0.0.1"}) {
    if (arguments.find(address) != arguments.npos) found.add({.text = tr("calls the address {}", address)}, scope);
  }
}

}  // namespace hansa::client
