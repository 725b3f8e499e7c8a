// What a module of Lmod or Environment Modules sets, read from its text. Nothing is run: the daemon may be root.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

struct ModuleEffects {
  std::vector<std::string> programs;      // folders that it adds to PATH
  std::vector<std::string> searched;      // to any search path, these too
  std::vector<std::string> named;         // paths in other variables
  std::vector<std::string> module_paths;  // that it adds to MODULEPATH
  std::vector<std::string> modules;       // that it loads
  bool is_computed = false;               // one of its folders of programs or libraries is known only when it runs
};

// Any bytes give an answer. Every branch counts.
ModuleEffects read_module_text(std::string_view text, const std::string& name, bool is_lua);

}  // namespace hansa::client
