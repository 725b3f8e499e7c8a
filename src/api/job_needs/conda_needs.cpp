// Finds the environment that a script chooses, as conda, mamba and micromamba would.
#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

struct CondaCall {
  std::string verb;
  std::string environment;            // a name or a path
  std::string root;                   // micromamba's --root-prefix
  std::vector<std::string> operands;  // for the verb `run`, the command to run

  explicit CondaCall(const std::vector<std::string>& words) {
    for (std::size_t i = 0; i < words.size(); ++i) {
      const auto& word = words[i];
      if (!word.starts_with('-') || (verb == "run" && !operands.empty())) {
        (verb.empty() ? verb : operands.emplace_back()) = word;
        continue;
      }
      const bool is_long = word.starts_with("--");
      const auto option = word.substr(0, is_long ? word.find('=') : 2);
      if (!is_among(option, " -n --name -p --prefix -r --root-prefix --cwd -s --shell ")) continue;
      const auto value = option != word       ? word.substr(option.size() + (is_long ? 1 : 0))
                         : ++i < words.size() ? words[i]
                                              : unknown_text;
      if (is_among(option, " -n --name ")) environment = value;
      if (is_among(option, " -p --prefix ")) environment = value + "/";
      if (is_among(option, " -r --root-prefix ")) root = value;
    }
  }
  bool has(const char* word) const { return verb == word || (verb != "run" && std::ranges::count(operands, word) > 0); }
};

bool is_conda_environment(const std::string& folder) {
  return !folder.empty() && path_exists(folder + "/conda-meta");
}

// Adds the folders that a .condarc lists as envs_dirs, in YAML's block or inline form.
void add_configured_folders(const std::string& file, const TextScope& scope, NeedCollector& found,
                            std::vector<std::string>& folders) {
  bool is_in_list = false;
  for (const auto& line : split_at_any(small_text_file(file), "\r\n")) {
    for (const auto& word : split_at_any(line.substr(0, line.find('#')), " \t[],\"'")) {
      if (word.ends_with(':')) is_in_list = word == "envs_dirs:";
      if (is_in_list && word.find('/') != word.npos) folders.push_back(expand_word(word, scope, found));
    }
  }
}

std::string root_of_micromamba(const TextScope& scope) {
  if (const auto root = scope.variable("MAMBA_ROOT_PREFIX"); !root.empty()) return scope.path_of(root);
  const auto home = scope.path_of(scope.variable("HOME"));
  return home + (path_exists(home + "/micromamba") ? "/micromamba" : "/.local/share/mamba");
}

// Returns the folder of the conda environment `name`, or "". A .condarc may hold tokens and is never sent, so a folder
// that only a .condarc lists is passed to the job in CONDA_ENVS_PATH.
std::string environment_named(const std::string& name, const std::string& root, const TextScope& scope,
                              NeedCollector& found) {
  if (name.find('/') != name.npos) return scope.path_of(name);
  if (name == "base") return root;
  const auto home = scope.path_of(scope.variable("HOME"));
  auto folders = split_at_any(scope.variable("CONDA_ENVS_PATH") + ":" + scope.variable("CONDA_ENVS_DIRS"), ":");
  const auto of_variables = folders.size();
  for (const auto& file : {scope.variable("CONDARC"), home + "/.mambarc", home + "/.condarc", home + "/.conda/.condarc",
                           root + "/.condarc"})
    add_configured_folders(without_marks(file), scope, found, folders);
  const auto of_settings = folders.size();
  folders.insert(folders.end(), {root + "/envs", home + "/.conda/envs"});
  for (std::size_t i = 0; i < folders.size(); ++i) {
    auto folder = scope.path_of(folders[i] + "/" + name);
    if (!is_conda_environment(folder)) continue;
    if (i < of_variables || i >= of_settings) return folder;
    if (of_variables > 0) return {};
    auto& list = found.needs.variables["CONDA_ENVS_PATH"];
    list.append(list.empty() ? "" : ":").append(staging::parent_of(folder));
    return folder;
  }
  return {};
}

void enter_environment(const std::string& folder, TextScope& scope) {
  scope.variables["CONDA_PREFIX"] = folder;
  scope.variables["PATH"] = folder + "/bin:" + scope.variable("PATH");
}

// Notes the environment that `command` chooses. If `folder` is empty (not found), the job can run at no other site.
void note_chosen(const std::string& command, const std::string& folder, const TextScope& scope, NeedCollector& found) {
  found.add({NeedKind::environment, tr("uses {}", staging::in_quotes(without_marks(command))), folder}, scope);
  // A conda inside a container image also finds the environments in the user's ~/.conda/envs.
  for (const auto& word : split_at_any(command, " =")) {
    const auto own = scope.variable("HOME") + "/.conda/envs/" + word;
    if (is_conda_environment(without_marks(own))) found.note_path(own, scope, PathUse::handled);
  }
}

// `is_ready` is false if the command needs conda's shell function and the script has not defined it.
void choose_environment(const std::string& program, const CondaCall& call, bool is_ready, const std::string& line,
                        TextScope& scope, NeedCollector& found) {
  const bool is_micro = program == "micromamba";
  const auto root = !call.root.empty() ? scope.path_of(call.root)
                    : is_micro         ? root_of_micromamba(scope)
                                       : conda_root(scope, found);
  auto name = call.environment;
  if (name.empty()) name = call.operands.empty() || call.operands.back() == "activate" ? "base" : call.operands.back();
  const auto folder = root.empty() || !is_ready ? "" : environment_named(name, root, scope, found);
  if (!is_conda_environment(folder)) {
    if (name != "base" || call.verb != "run") note_chosen(line, "", scope, found);
    return;
  }
  note_chosen(line, folder, scope, found);
  if (!is_micro) found.note_software(root + "/bin/conda", program, scope);
  found.prefixes.insert({root, staging::parent_of(folder)});
  enter_environment(folder, scope);
}

void read_conda_call(const std::string& program, const CondaCall& call, const std::string& line, TextScope& scope,
                     NeedCollector& found) {
  if (call.has("hook")) {
    found.has_conda_function = true;
  } else if (call.has("create") || call.has("update") || call.has("remove")) {
    note_chosen(line, "", scope, found);
  } else if (call.has("activate")) {
    const bool is_ready =
        call.verb != "activate" || found.has_conda_function || !scope.variable("BASH_FUNC_" + program + "%%").empty();
    choose_environment(program, call, is_ready, line, scope, found);
  } else {
    auto child = scope;
    ++child.depth;
    if (!call.environment.empty()) choose_environment(program, call, true, line, child, found);
    if (call.verb == "install") found.needs.install_target = child.variable("CONDA_PREFIX");
    if (call.verb == "run") read_command(call.operands, child, found);
  }
}

void read_sourced(const std::vector<std::string>& words, const std::string& line, TextScope& scope,
                  NeedCollector& found) {
  const auto file =
      words[0] == "activate" ? scope.search(split_at_any(scope.variable("PATH"), ":"), words[0]) : words[0];
  const bool activates = ("/" + words[0]).ends_with("/activate");
  if (!activates && !file.ends_with("conda.sh") && !file.ends_with("mamba.sh")) return;
  const auto root = environment_of_program(scope.path_of(file));
  if (is_conda_environment(root)) {
    found.conda_root = root;
    found.has_conda_function = true;
  }
  if (!activates) return;
  auto call = words;
  call[0] = "activate";
  if (is_conda_environment(root)) return choose_environment("conda", CondaCall(call), true, line, scope, found);
  if (words[0] == "activate" || (words.size() > 1 && words[1] != "base" && root.empty()))
    note_chosen(line, root, scope, found);
}

}  // namespace

std::string conda_root(const TextScope& scope, const NeedCollector& found) {
  if (!found.conda_root.empty()) return found.conda_root;
  auto program = scope.search(split_at_any(scope.variable("PATH"), ":"), "conda");
  if (program.empty()) program = scope.variable("CONDA_EXE");
  return program.empty() ? "" : environment_of_program(scope.path_of(program));
}

void read_environment_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found) {
  const auto name = words[0].substr(words[0].rfind('/') + 1);
  if (name == "pyenv" && words.size() > 2 && is_among(words[1], " shell activate "))
    scope.variables["PYENV_VERSION"] = words[2];
  if (words.size() < 2 || !is_among(name, " conda mamba micromamba source . spack workon ")) return;
  const std::vector arguments(words.begin() + 1, words.end());
  auto line = name;
  for (const auto& word : arguments) line.append(" ").append(word);
  if (is_among(name, " source . ")) return read_sourced(arguments, line, scope, found);
  const CondaCall call(arguments);
  if (is_among(name, " spack workon ")) {
    if (name == "workon" || call.has("load") || call.has("activate")) note_chosen(line, "", scope, found);
    return;
  }
  if (const auto root = environment_of_program(scope.path_of(words[0])); !root.empty() && name != "micromamba")
    found.conda_root = root;
  read_conda_call(name, call, line, scope, found);
}

}  // namespace hansa::client
