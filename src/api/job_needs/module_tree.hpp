// The modules of this machine, as Environment Modules and Lmod lay them out, and the folders of their software.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_needs/module_file.hpp"

namespace hansa::client {

// Maps the name of each module below `paths` to its file. If `name` is given, lists only the versions of that module.
std::map<std::string, std::string> list_modules(const std::vector<std::string>& paths, const std::string& name = {});

struct InstalledModule {
  std::string name;  // with its version
  std::string file;
  ModuleEffects effects = {};
  std::set<std::string> folders = {};  // the module's installation, outside the system's folders
  std::set<std::string> others = {};   // other paths that the module names, such as a scratch folder
  std::string missing = {};            // a folder of the module that this machine lacks, if any
};

InstalledModule read_module(const std::string& name, const std::string& file);

// What `module load` would take: the default version, else the highest.
std::optional<InstalledModule> find_module(const std::vector<std::string>& paths, const std::string& name);

// The named modules and all that they load. Returns nothing if one is not installed, or its folders are unknown.
std::optional<std::vector<InstalledModule>> find_modules(std::vector<std::string> paths,
                                                         std::vector<std::string> names);

// Where Lmod or Environment Modules is installed: the first of the usual folders that this machine has, or "".
std::string usual_module_home();
// The folders that the `module` command installed in `home` needs, except for standard ones such as /usr.
std::set<std::string> folders_of_module_command(const std::string& home);

// "/apps/gcc" for "/apps/gcc/bin" and "/apps/gcc/lib/pkgconfig". Never a home folder, nor one directly below "/".
std::string installation_of(const std::string& path);

}  // namespace hansa::client
