// SystemRoot: the files of this machine that become the root of its published system.
//
// It holds /usr, the settings in /etc that programs need to compute alike, and what these link to. Accounts, name
// service, network and batch system stay the host's.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/system/file_filter.hpp"
#include "src/files/volumes/volume_walk.hpp"

namespace hansa::client {

class SystemRoot {
 public:
  // `apart` are the folders of modules, which become volumes of their own. `filter` must outlive this object.
  SystemRoot(FileFilter& filter, std::set<std::string> apart) : filter_(filter), apart_(std::move(apart)) {}

  void add_system();
  // Adds a file or a whole folder, with the links on the way there.
  void add(const std::string& path) { add(path, false, 0); }

  staging::VolumeSource source();
  // The files and folders that were added.
  const std::set<std::string>& trees() const { return trees_; }
  // The bytes of each of these. Each folder in /usr and /usr/local counts by itself, so that licensed software shows.
  const std::map<std::string, std::uint64_t>& sizes() const { return sizes_; }
  std::set<std::string> programs();

 private:
  void add(const std::string& path, bool is_link_target, int links);
  void add_tree(const std::string& path);
  void follow(const std::string& link);
  bool holds(const std::string& path) const { return is_within_any(path, trees_); }
  bool passes(const std::string& path);

  FileFilter& filter_;
  const std::set<std::string> apart_;
  std::set<std::string> trees_;
  std::map<std::string, std::uint64_t> sizes_;
  std::set<std::string> ways_;  // the folders above the trees, and links that lead to trees
};

}  // namespace hansa::client
