// What a module of Lmod or Environment Modules sets, read from its text. Nothing is run: the daemon may be root.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

struct ModuleEffects {
  std::vector<std::string> programs;      // folders that the module adds to PATH
  std::vector<std::string> searched;      // folders that it adds to any search path, PATH included
  std::vector<std::string> named;         // paths that it puts into other variables
  std::vector<std::string> module_paths;  // folders that it adds to MODULEPATH
  std::vector<std::string> modules;       // other modules that it loads
  bool is_computed = false;               // a program or library folder is known only when the module is loaded
};

// Never fails, whatever the text. Conditions are not evaluated: the effects of all branches are collected.
ModuleEffects read_module_text(std::string_view text, const std::string& name, bool is_lua);

}  // namespace hansa::client
