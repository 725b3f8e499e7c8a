// Software that a script chooses by name: modules, with the labels by which sites announce theirs, and environments.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// Accepts names such as "gcc" and "bio/samtools/1.9", and nothing that a shell would expand.
bool is_module_name(std::string_view text);

// "module:gcc=12.2" for "gcc/12.2".
std::string module_label(std::string_view module);

// A label with this prefix holds a pattern. The folders of matching modules must not leave the site.
inline constexpr std::string_view kept_module_prefix = "keeps-module:";

// Where packages install Lmod and Environment Modules. Each has an init/bash.
inline constexpr const char* usual_module_homes[] = {"/usr/share/lmod/lmod", "/usr/share/modules",
                                                     "/usr/share/Modules"};

// Whether a command or script calls Apptainer or Singularity, also through a launcher such as srun.
bool command_calls_apptainer(std::span<const std::string> words);
bool script_calls_apptainer(std::string_view script);

// The labels that could announce this argument of `module load`, whose last part may be a version or part of the name.
std::vector<std::string> labels_for_module(std::string_view module);

// Stands for modules that a script does not name plainly, and for those beyond the limit. No site announces it.
inline constexpr const char* unknown_module = "?";

// Adds a module to the list unless it is there already. The list holds at most 64.
void add_module(std::string_view word, std::vector<std::string>& modules);

// Adds the modules that one command loads (`module load`, `module swap`, `ml`, …). `words` are already unquoted.
void add_modules_of_command(std::span<const std::string> words, std::vector<std::string>& modules);

// Finds the modules in the script's text alone: no variable is expanded, and no other file is read.
std::vector<std::string> modules_loaded_by(std::string_view script);

// The script's first command that activates an environment which the script has not made, such as "conda activate ml".
// Empty if there is none. Like modules_loaded_by(), it reads only the text.
std::string environment_chosen_by(std::string_view script);

// Replaces no-break and wide spaces with plain ones. Lines that are copied from web pages contain them.
std::string with_plain_spaces(std::string_view text);

}  // namespace hansa
