#include "src/backends/shared/environment/site_software.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "hansa/types/modules.hpp"
#include "hansa/types/utf8.hpp"
#include "src/backends/shared/shell_quoted.hpp"

namespace hansa {
namespace {

// A guest's `module` calls a program of its home, and would skip the modules that were loaded there.
constexpr const char* forget_modules_of_home = R"sh(hansa_brought=$(declare -f module ml)
unset -f module ml
unset LOADEDMODULES _LMFILES_ "${!__MODULES_LM@}" "${!_ModuleTable@}"
)sh";

// After the site's lines, which may define `module` and may set MODULEPATH anew.
constexpr const char* offer_modules = R"sh(
set +eu
for hansa_file in /usr/share/{lmod/lmod,modules,Modules}/init/bash /etc/profile.d/modules.sh; do
  if ! declare -F module >/dev/null && [ -r "$hansa_file" ]; then . "$hansa_file"; fi
done
declare -F module >/dev/null || eval "$hansa_brought"
export -f module ml 2>/dev/null
for hansa_folder in "${hansa_folders[@]}"; do
  [[ :$MODULEPATH: == *:"$hansa_folder":* ]] || MODULEPATH=${MODULEPATH:+$MODULEPATH:}$hansa_folder
done
export MODULEPATH
)sh";

// Debian's sh takes no functions from its environment. The wrapper keeps the job's command in hansa_job.
constexpr const char* use_bash_as_sh = R"sh(hansa_job=(/bin/bash --posix "${hansa_job[@]}"))sh";

// `depth_left` ends circles of links.
void find_modules(const std::filesystem::path& folder, const std::string& above, int depth_left,
                  std::set<std::string>& labels) {
  std::error_code error, unused;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    const auto& path = entry->path();
    const auto name = (path.extension() == ".lua" ? path.stem() : path.filename()).string();
    if (!is_module_name(name) || !is_module_name(above + name) || name == "default") continue;
    if (entry->is_regular_file(unused)) labels.insert(module_label(above + name));
    if (depth_left > 0 && entry->is_directory(unused)) find_modules(path, above + name + "/", depth_left - 1, labels);
  }
}

}  // namespace

Result<std::string> read_preparation(const std::string& path) {
  constexpr std::uintmax_t bytes_max = 65'536;  // it becomes one argument of a shell
  if (path.empty()) return std::string();
  const auto wrong = [&](const std::string& what) { return refusal("backend.environment: " + path + " " + what); };
  std::error_code error;
  const auto bytes = std::filesystem::file_size(path, error);
  if (error) return wrong("can't be read: " + error.message());
  if (bytes > bytes_max) return wrong("is larger than 64 KiB: let it source other files");
  std::ifstream file(path, std::ios::binary);
  if (!file) return wrong("can't be read: give hansad permission to read it");
  const auto saved = text_of_file({std::istreambuf_iterator<char>(file), {}});
  if (saved.find('\0') != std::string::npos) return wrong("is not text: save it as UTF-8");
  std::string text;
  for (std::size_t at = 0; at < saved.size(); ++at) {
    if (saved.compare(at, 2, "\r\n") != 0) text += saved[at] == '\r' ? '\n' : saved[at];
  }
  return text;
}

std::string preparation_with_modules(const std::string& preparation, const std::vector<std::string>& folders,
                                     const std::string& script, bool is_guest) {
  if (folders.empty()) return preparation;
  std::string lines = is_guest ? forget_modules_of_home : "hansa_brought=\n";
  lines += ". <(echo " + shell_quoted(preparation + "\n") + ")\nhansa_folders=(";
  for (const auto& folder : folders) lines.append(shell_quoted(folder)).append(" ");
  lines.append(")").append(offer_modules);
  const bool is_for_sh = script.starts_with("#!/bin/sh\n") || script.starts_with("#!/usr/bin/env sh\n");
  return is_for_sh && !modules_loaded_by(script).empty() ? lines + use_bash_as_sh : lines;
}

Result<std::vector<std::string>> module_labels_in(const std::vector<std::string>& folders) {
  constexpr int depth_max = 4;
  std::set<std::string> labels, names;
  for (const auto& folder : folders) find_modules(folder, "", depth_max, labels);
  for (const auto& label : labels) names.insert(label.substr(0, label.find('=')));
  if (names.size() > module_labels_max) {
    return refusal("backend.module_paths holds " + std::to_string(names.size()) + " modules, and a site can announce " +
                   std::to_string(module_labels_max) + ": name fewer folders");
  }
  const auto& announced = labels.size() > module_labels_max ? names : labels;
  return std::vector<std::string>(announced.begin(), announced.end());
}

}  // namespace hansa
