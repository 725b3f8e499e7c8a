// Inventory: the files, folders and protections that a site had when it last ran.
//
// A missing file looks the same at a new site and at a site whose disk is not mounted. The inventory tells them apart:
// what it lists and is missing now is a fault. It lies beside hansad.toml, so that it outlasts the loss of the state
// folder. An operator who accepts a loss deletes it. Any thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "src/site/config/site_config.hpp"

namespace hansa {

struct InventoryItem {
  std::string name;  // stays the same when the configuration gives the item another path
  std::string path;
  bool is_never_empty = false;  // an empty file then counts as missing
};

// What the daemon writes itself. It would make these anew, without the jobs, bans, prices and people that they held.
std::vector<InventoryItem> own_files_of(const SiteConfig& config);
// What other programs provide, often on a network file system. Looking at these may block.
std::vector<InventoryItem> provided_files_of(const SiteConfig& config);

class Inventory {
 public:
  explicit Inventory(const SiteConfig& config);

  // The file. It lies in the state folder if the daemon can't write beside hansad.toml.
  std::string path() const;
  // The paths of the listed items that are gone, or whose file system is no longer mounted.
  std::vector<std::string> missing_among(const std::vector<InventoryItem>& items) const;
  // Fails with one sentence that names all of those paths.
  Status check(const std::vector<InventoryItem>& items) const;
  // Lists the items that are there now.
  void note_present(const std::vector<InventoryItem>& items) const;

  // For what has no path.
  bool lists(const std::string& name) const { return read().contains(name); }
  void note(const std::string& name) const { add({{name, ""}}); }

  // For a site that is made or restored where another one was.
  void clear() const;

 private:
  using MountPoints = std::map<std::string, std::string>;  // by the item's name

  MountPoints read() const;
  void add(const MountPoints& more) const;

  std::string beside_config_;
  std::string in_state_;
};

}  // namespace hansa
