// The modules of this machine, as Environment Modules and Lmod lay them out, and the folders of their software.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_needs/module_file.hpp"

namespace hansa::client {

// The file of each module below these folders, by its name. With `name`: only its versions.
std::map<std::string, std::string> list_modules(const std::vector<std::string>& paths, const std::string& name = {});

struct InstalledModule {
  std::string name;  // with its version
  std::string file;
  ModuleEffects effects = {};
  std::set<std::string> folders = {};  // its own, outside the system's
  std::set<std::string> others = {};   // that it only names, such as a scratch folder
  std::string missing = {};            // a folder of it that this machine lacks
};

InstalledModule read_module(const std::string& name, const std::string& file);

// What `module load` would take: the default version, else the highest.
std::optional<InstalledModule> find_module(const std::vector<std::string>& paths, const std::string& name);

// These and all that they load. Nothing if one is not installed, or its folders are not known.
std::optional<std::vector<InstalledModule>> find_modules(std::vector<std::string> paths,
                                                         std::vector<std::string> names);

// The first of the usual homes of the command `module` that this machine has; empty: none.
std::string usual_module_home();
// What the command in this home needs outside the system's folders.
std::set<std::string> folders_of_module_command(const std::string& home);

// "/apps/gcc" for "/apps/gcc/bin" and "/apps/gcc/lib/pkgconfig". Never a home folder, nor one directly below "/".
std::string installation_of(const std::string& path);

}  // namespace hansa::client
