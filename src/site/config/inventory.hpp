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
  bool is_never_empty = false;  // an empty file or folder then counts as missing
};

// The files that the daemon writes. If one is lost, the daemon would recreate it without its jobs, bans or people.
std::vector<InventoryItem> own_files_of(const SiteConfig& config);
// The files that other programs provide. They are often on a network file system, so checking them may block.
std::vector<InventoryItem> provided_files_of(const SiteConfig& config);
// The one of those that a backend creates again if it is missing.
InventoryItem runs_folder_of(const SiteConfig& config);

class Inventory {
 public:
  explicit Inventory(const SiteConfig& config);

  // The inventory's file: beside hansad.toml, or in the state folder if the daemon can't write there.
  std::string path() const;
  // The paths of the listed items that are gone, or whose file system is no longer mounted.
  std::vector<std::string> missing_among(const std::vector<InventoryItem>& items) const;
  // Fails with one sentence that names all paths of missing_among().
  Status check(const std::vector<InventoryItem>& items) const;
  // Adds the items that exist now to the inventory.
  void note_present(const std::vector<InventoryItem>& items) const;

  // lists() looks up and note() adds an entry that is not a file, such as "the sandbox worked at this site".
  bool lists(const std::string& name) const { return read().contains(name); }
  void note(const std::string& name) const { add({{name, ""}}); }

  // Deletes the inventory. Used when a site is created or restored in the place of another.
  void clear() const;

 private:
  using MountPoints = std::map<std::string, std::string>;  // by the item's name

  MountPoints read() const;
  void add(const MountPoints& more) const;

  std::string beside_config_;
  std::string in_state_;
};

}  // namespace hansa
