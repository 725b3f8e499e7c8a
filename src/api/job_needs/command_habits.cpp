// Files and folders that well-known commands use although their arguments do not name them.
#include <algorithm>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

// Reads each recipe line as a separate shell script, as make runs it, after rewriting $(NAME) as ${NAME}.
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

// `git worktree` keeps a job at home: a worktree's files name paths of the host, so the write-back refuses them.
void note_git(const std::string& verb, const TextScope& scope, NeedCollector& found) {
  if (verb == "worktree") found.add({.text = tr("uses {}", "git worktree")}, scope);
  if (!is_among(verb, " clone init --version ")) found.note_repository(scope);
}

// Notes the paths that a command removes or needs to be absent. Without -p, mkdir fails on a folder that exists.
void note_replaced(const std::string& name, std::vector<std::string> words, const TextScope& scope,
                   NeedCollector& found) {
  const auto is_p = [](const std::string& word) { return word.starts_with('-') && word.find('p') != word.npos; };
  if (name == "mkdir" && std::ranges::any_of(words, is_p)) return;
  if (name == "mv" && !words.empty()) words.pop_back();
  for (const auto& word : words) {
    if (name != "mkdir" || !path_exists(scope.path_of(word))) found.replaced_paths.insert(scope.path_of(word));
  }
}

std::string environment_of_command(const std::string& program, const TextScope& scope) {
  const auto file =
      program.find('/') != program.npos ? program : scope.search(split_at_any(scope.variable("PATH"), ":"), program);
  return file.empty() ? "" : environment_of_program(scope.path_of(file));
}

}  // namespace

bool suggests_output(std::string_view name) {
  if (name == "-o" || name == "tmp") return true;
  return std::ranges::any_of(
      split_at_any(in_lower_case(std::string(name)), " \t-_./=(),[]\"0123456789"), [](const auto& word) {
        const auto stems = {"output", "result", "checkpoint", "ckpt", "save", "write", "dump", "experiment"};
        return std::ranges::any_of(stems, [&](const char* stem) { return word.starts_with(stem); }) ||
               is_among(word,
                        " out outs outdir outfile runs rundir log logs logdir workdir dest tmpdir mkdir makedirs "
                        "wandb mlruns tensorboard ");
      });
}

void note_apptainer(const std::string& line, NeedCollector& found) {
  found.needs.host_labels.insert(apptainer_label);
  const auto words = found.split_paths(line, " =");
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!is_among(words[i - 1], " -B --bind ")) continue;
    for (const auto& bind : split_at_any(words[i], ",")) {
      const auto ends = split_at_any(bind, ":");
      if (ends.size() > 1 && ends[0] != ends[1] && !path_exists(ends[1]))
        found.container_paths.insert(plain_path(ends[1]));
    }
  }
}

void note_habits(const std::string& program, const std::string& arguments, const TextScope& scope,
                 NeedCollector& found) {
  const auto name = program.substr(program.rfind('/') + 1);
  const auto words = found.split_paths(arguments, " ");
  const auto verb = words.empty() ? "" : words.front();
  const bool is_conda = is_among(name, " conda mamba micromamba ");
  if (is_conda ? std::ranges::count(words, "create") > 0 : name == "spack" && verb == "install")
    found.needs.makes_environment = true;
  const bool calls_pip = name != "echo" && arguments.find("pip install") != arguments.npos;
  if (calls_pip || ((is_conda || name.starts_with("pip")) && verb == "install")) {
    found.needs.installs_packages = true;
    const auto own = is_conda ? "" : environment_of_command(program, scope);
    found.needs.install_target = own.empty() ? scope.variable("CONDA_PREFIX") : own;
    found.needs.installs_for_user |= scope.variable("VIRTUAL_ENV").empty();
  }
  if (name == "make") note_make(words, scope, found);
  if (name == "git") note_git(verb, scope, found);
  if (is_among(name, " rm rmdir mv mkdir ")) note_replaced(name, words, scope, found);
  if (name == "mkdir") {
    for (const auto& word : words) found.made_folders.insert(plain_path(without_marks(scope.resolve(word))));
  }
  if (!is_among(name, " curl wget nc ") || found.starts_servers) return;
  for (const auto* address : {"localhost", "127.0.0.1"}) {
    if (arguments.find(address) != arguments.npos) found.add({.text = tr("calls the address {}", address)}, scope);
  }
}

}  // namespace hansa::client
