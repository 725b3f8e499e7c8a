// SystemModules: the environment modules of this machine, and the folders that each of them needs at another site.
#pragma once

#include <map>

#include "src/api/job_needs/module_tree.hpp"
#include "src/api/json/json_system.hpp"
#include "src/clients/command/system/file_filter.hpp"

namespace hansa::client {

class SystemModules {
 public:
  // Reads the modules in `paths`, and in the folders that those add. Tells `filter` the files of the `kept` ones.
  SystemModules(const std::vector<std::string>& paths, const std::vector<std::string>& kept, FileFilter& filter);

  // The folders with module files.
  const std::vector<std::string>& paths() const { return paths_; }
  // The files and folders of the modules' software, as the modules spell them.
  std::set<std::string> software() const;
  std::set<std::string> published() const;
  // Why each module stays that is not published, by its name.
  std::map<std::string, std::string> staying() const;
  // Lets the modules stay that need this folder.
  void withhold(const std::string& folder, const std::string& why);

  std::vector<SystemModule> described() const;

 private:
  struct Found {
    std::string path;
    InstalledModule installed;
    std::string why_it_stays = {};
  };
  void read_folder(const std::string& path);
  void keep_files_of(const Found& kept, FileFilter& filter) const;
  void add_folders_of_others(InstalledModule& one) const;

  std::vector<std::string> paths_;
  std::map<std::string, Found> by_file_;
};

}  // namespace hansa::client
