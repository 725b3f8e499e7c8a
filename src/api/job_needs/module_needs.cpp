// The environment modules that a job's shell scripts load.
#include <utility>

#include "hansa/types/modules.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {

static void read_modules_with(const std::vector<std::string>& typed, const TextScope& scope, NeedCollector& found) {
  auto words = typed;
  for (auto& word : words) word = found.spend(word.size()) ? expand_word(word, scope, found) : unknown_text;
  add_modules_of_command(words, found.needs.modules);
}

// A module in a mounted folder travels with the job, so its programs are in the job's PATH at every site.
static void follow_module(const std::string& name, TextScope& scope, NeedCollector& found) {
  const auto& paths = found.needs.module_paths = split_at_any(without_marks(scope.variable("MODULEPATH")), ":");
  const auto& mounted = found.around().mounted;
  const auto installed = mounted.empty() || !found.spend(16'384) ? std::nullopt : find_module(paths, name);
  if (!installed || !is_within_any(installed->file, mounted)) return;
  for (const auto& folder : installed->effects.programs) scope.variables["PATH"].insert(0, folder + ":");
}

// If a module's name holds a variable, the command is read once for each value that the script has given the variable.
void read_module_command(const std::vector<std::string>& typed, const std::vector<std::string>& words, TextScope& scope,
                         NeedCollector& found) {
  if (words.size() > 2 && words[0] == "module" && words[1] == "use")
    scope.variables["MODULEPATH"].insert(0, scope.path_of(words.back()) + ":");
  std::vector<std::string> loaded;
  add_modules_of_command(words, loaded);
  if (loaded.empty()) return;
  for (const auto& name : loaded) add_module(name, found.needs.modules);
  for (const auto& name : loaded) follow_module(name, scope, found);
  const auto used_before = std::exchange(found.variables_used, {});
  read_modules_with(typed, scope, found);
  for (const auto& name : std::exchange(found.variables_used, used_before)) {
    auto other = scope;
    const auto values = found.values_assigned[name];  // a copy: a command in $( ) may assign more
    for (const auto& value : values) {
      if (!found.spend(1)) return add_module(unknown_module, found.needs.modules);
      other.variables[name] = value;
      if (!value.empty()) read_modules_with(typed, other, found);
    }
  }
}

// Skips module names that hold a variable: the scripts that set up the `module` command contain such calls.
void read_modules_outside(const std::string& word, const TextScope& scope, NeedCollector& found) {
  constexpr std::size_t bytes_max = 64u << 10;
  const auto path = plain_path(without_marks(scope.resolve(word)));
  if (path.starts_with("/bin/") || path.starts_with("/usr/bin/")) return;
  for (const auto& name : modules_loaded_by(found.read_once(path, bytes_max).value_or(""))) {
    if (name != unknown_module) add_module(name, found.needs.modules);
  }
}

}  // namespace hansa::client
