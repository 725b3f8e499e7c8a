// Software that a script chooses by name: modules, with the labels by which sites announce theirs, and environments.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// "gcc", "bio/samtools/1.9"; nothing that a shell would expand.
bool is_module_name(std::string_view text);

// "module:gcc=12.2" for "gcc/12.2".
std::string module_label(std::string_view module);

// With a pattern: the folders of these modules don't leave the site.
inline constexpr std::string_view kept_module_prefix = "keeps-module:";

// Where packages install Lmod and Environment Modules. Each has an init/bash.
inline constexpr const char* usual_module_homes[] = {"/usr/share/lmod/lmod", "/usr/share/modules",
                                                     "/usr/share/Modules"};

// Apptainer or Singularity, also behind srun and the like.
bool command_calls_apptainer(std::span<const std::string> words);
bool script_calls_apptainer(std::string_view script);

// Labels that may stand for what `module load` was given: its last part is a version, or a part of the name.
std::vector<std::string> labels_for_module(std::string_view module);

// Stands for modules that a script does not name plainly, and for those beyond the limit. No site announces it.
inline constexpr const char* unknown_module = "?";

// Keeps each once, and at most 64.
void add_module(std::string_view word, std::vector<std::string>& modules);

// Adds what one command loads: `module load`, `module swap`, `ml` and the like. Its words are without quotes.
void add_modules_of_command(std::span<const std::string> words, std::vector<std::string>& modules);

// By the text alone: no variable is expanded, and no other file is read.
std::vector<std::string> modules_loaded_by(std::string_view script);

// Likewise: the first command that takes an environment which the script has not made, as "conda activate ml"; or
// empty.
std::string environment_chosen_by(std::string_view script);

// Lines that are copied from web pages have no-break and wide spaces.
std::string with_plain_spaces(std::string_view text);

}  // namespace hansa
