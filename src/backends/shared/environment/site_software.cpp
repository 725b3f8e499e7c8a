#include "src/backends/shared/environment/site_software.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "hansa/types/modules.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/utf8.hpp"
#include "src/base/text/shell_quoted.hpp"

namespace hansa {
namespace {

// Drops the module state that a guest brings from its own site. Its `module` function calls a program of that site,
// and its list of loaded modules would make `module load` skip them here.
constexpr const char* forget_modules_of_home = R"sh(hansa_brought=$(declare -f module ml)
unset -f module ml
unset LOADEDMODULES _LMFILES_ "${!__MODULES_LM@}" "${!_ModuleTable@}"
)sh";

// These lines run after backend.environment, because that may define `module` and may reset MODULEPATH.
constexpr const char* offer_modules = R"sh(
set +eu
for hansa_file in "${hansa_homes[@]/%//init/bash}" /etc/profile.d/modules.sh; do
  if ! declare -F module >/dev/null && [ -r "$hansa_file" ]; then . "$hansa_file"; fi
done
declare -F module >/dev/null || eval "$hansa_brought"
export -f module ml 2>/dev/null
for hansa_folder in "${hansa_folders[@]}"; do
  [[ :$MODULEPATH: == *:"$hansa_folder":* ]] || MODULEPATH=${MODULEPATH:+$MODULEPATH:}$hansa_folder
done
export MODULEPATH
)sh";

// Runs an sh job (the array hansa_job) with bash, because Debian's sh does not inherit functions such as `module`.
constexpr const char* use_bash_as_sh = R"sh(hansa_job=(/bin/bash --posix "${hansa_job[@]}"))sh";

// Shell lines that put the aliases into a MODULERCFILE, which both Lmod and Environment Modules read.
std::string alias_lines(const std::map<std::string, std::string>& aliases) {
  if (aliases.empty()) return {};
  std::string text = "#%Module";
  for (const auto& [name, real] : aliases) text.append("\nmodule-alias ").append(name).append(" ").append(real);
  return "hansa_file=$(mktemp) && { echo " + shell_quoted(text) +
         R"sh(; cat "$MODULERCFILE" 2>/dev/null; } >"$hansa_file"
export MODULERCFILE=$hansa_file ${LMOD_MODULERCFILE:+"LMOD_MODULERCFILE=$LMOD_MODULERCFILE:$hansa_file"}
)sh";
}

// Shell lines that define `module` unless the job has it, and add the folders of `modules` to MODULEPATH.
std::string lines_offering(const ModuleSetup& modules, const std::string& script) {
  auto lines = "hansa_homes=(" + (modules.home.empty() ? "" : shell_quoted(modules.home));
  for (const auto* home : usual_module_homes) lines.append(" ").append(home);
  lines += ") hansa_folders=(";
  for (const auto& folder : modules.paths) lines.append(shell_quoted(folder)).append(" ");
  lines.append(")").append(offer_modules).append(alias_lines(modules.aliases));
  const bool is_for_sh = script.starts_with("#!/bin/sh\n") || script.starts_with("#!/usr/bin/env sh\n");
  return is_for_sh && !modules_loaded_by(script).empty() ? lines + use_bash_as_sh : lines;
}

}  // namespace

Result<std::string> read_preparation(const std::string& path) {
  constexpr std::uintmax_t bytes_max = 65'536;  // the text becomes one argument of a shell
  if (path.empty()) return std::string();
  const auto wrong = [&](const std::string& what) { return refusal("backend.environment: " + path + " " + what); };
  std::error_code error;
  const auto bytes = std::filesystem::file_size(path, error);
  if (error) return wrong("can't be read: " + error.message());
  if (bytes > bytes_max) return wrong("is larger than 64 KiB: let it source other files");
  std::ifstream file(path, std::ios::binary);
  if (!file) return wrong("can't be read: give hansad permission to read it");
  const auto saved = text_of_file({std::istreambuf_iterator<char>(file), {}});
  if (saved.contains('\0')) return wrong("is not text: save it as UTF-8");
  std::string text;
  for (std::size_t at = 0; at < saved.size(); ++at) {
    if (saved.compare(at, 2, "\r\n") != 0) text += saved[at] == '\r' ? '\n' : saved[at];
  }
  return text;
}

std::string preparation_with_modules(const std::string& preparation, const BackendSettings& settings,
                                     const StartRun& command, const std::string& script) {
  const bool is_guest = command.is_foreign_at(settings.site);
  const bool brings_own =
      is_guest && std::ranges::count(command.request->wishes.host_labels, brought_modules_label) > 0;
  const auto modules = is_guest && (brings_own || !settings.modules.is_offered) ? ModuleSetup() : settings.modules;
  if (modules.paths.empty() && !brings_own) return preparation;
  std::string lines = brings_own ? "hansa_brought=$(declare -f module ml; declare -p MODULEPATH LMOD_CMD 2>/dev/null)\n"
                      : is_guest ? forget_modules_of_home
                                 : "hansa_brought=\n";
  lines += ". <(echo " + shell_quoted(preparation + "\n") + ")\n" + (brings_own ? "eval \"$hansa_brought\"\n" : "");
  return lines + lines_offering(modules, script);
}

std::string preparation_in_system(const JobSystem& system, const std::string& script) {
  if (system.module_paths.empty()) return {};
  return "hansa_brought=\n" +
         lines_offering({.paths = system.module_paths, .home = system.module_home, .aliases = {}}, script);
}

}  // namespace hansa
