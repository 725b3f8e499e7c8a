#include "src/site/config/inventory.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iomanip>
#include <mutex>
#include <sstream>

#include "messages/site_files.hpp"
#include "src/base/os/file_start.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa {
namespace {

constexpr std::string_view inventory_heading =
    "# Written by hansad: what this site had when it last ran. Delete this file to accept that some of it is gone.\n";

std::string mount_point_of(const std::string& path) {
  std::error_code unknown;
  auto folder = std::filesystem::canonical(path, unknown);
  if (!std::filesystem::is_directory(folder, unknown)) folder = folder.parent_path();
  struct stat inner {};
  struct stat outer {};
  while (folder != folder.parent_path() && ::stat(folder.c_str(), &inner) == 0 &&
         ::stat(folder.parent_path().c_str(), &outer) == 0 && inner.st_dev == outer.st_dev)
    folder = folder.parent_path();
  return folder;
}

// Compares mount points, since the bare mount point may hold files of the same names, written while the disk was away.
bool is_unmounted(const std::string& path, const std::string& former_mount_point) {
  std::error_code unknown;
  const bool lies_there =
      (std::filesystem::canonical(path, unknown).string() + "/").starts_with(former_mount_point + "/");
  return lies_there && mount_point_of(path).size() < former_mount_point.size();
}

enum class Presence : std::uint8_t { present, missing, hidden };

// Returns `hidden` if the caller lacks permission to look, as a user other than the daemon's may.
Presence presence_of(const InventoryItem& item) {
  struct stat facts {};
  if (::stat(item.path.c_str(), &facts) != 0) return errno == EACCES ? Presence::hidden : Presence::missing;
  std::error_code unreadable;
  return item.is_never_empty && std::filesystem::is_empty(item.path, unreadable) ? Presence::missing
                                                                                 : Presence::present;
}

}  // namespace

std::vector<InventoryItem> own_files_of(const SiteConfig& config) {
  std::vector<InventoryItem> items{{"tokens", config.tokens}, {"audit", config.audit}};
  const auto add = [&](const std::string& name, bool is_never_empty) {
    items.push_back({name, config.state + "/" + name, is_never_empty});
  };
  for (const char* name : {"journal.db", "prices.toml"}) add(name, true);
  if (config.platform.enabled) add("platform.db", true);
  for (const char* name : {"sign_outs", "service_keys", "volumes", "chunks", "outputs"}) add(name, false);
  // The daemon never removes a user's folder of volumes, so once there is one, an empty `volumes` is a loss.
  items.push_back({"folders in volumes", config.state + "/volumes", true});
  return items;
}

std::vector<InventoryItem> provided_files_of(const SiteConfig& config) {
  std::vector<InventoryItem> items;
  const auto add = [&](const std::string& name, const std::string& path) {
    if (path.starts_with('/')) items.push_back({name, path});
  };
  for (const auto& dataset : config.datasets) add("datasets." + dataset.name, dataset.path);
  for (const auto& folder : config.backend.module_paths) add("backend.module_paths " + folder, folder);
  const auto runs = runs_folder_of(config);
  add(runs.name, runs.path);
  add("mailer", config.mailer);
  add("images.auth_file", config.images.auth_file);
  return items;
}

InventoryItem runs_folder_of(const SiteConfig& config) {
  return {"runs", config.backend.traits().runs_folder};
}

Inventory::Inventory(const SiteConfig& config)
    : beside_config_(config.folder + "/" + config.site.value + ".inventory"), in_state_(config.state + "/inventory") {}

std::string Inventory::path() const {
  return ::access(beside_config_.c_str(), F_OK) != 0 && ::access(in_state_.c_str(), F_OK) == 0 ? in_state_
                                                                                               : beside_config_;
}

Inventory::MountPoints Inventory::read() const {
  MountPoints listed;
  std::istringstream lines(read_file_start(path(), 1U << 20U).value_or(""));
  lines.ignore(std::ssize(inventory_heading), '\n');
  for (std::string name, mount_point; lines >> std::quoted(name) >> std::quoted(mount_point);)
    listed[name] = mount_point;
  return listed;
}

void Inventory::add(const MountPoints& more) const {
  static std::mutex one_writer;
  const std::lock_guard lock(one_writer);
  const auto before = read();
  auto listed = more;
  listed.insert(before.begin(), before.end());
  if (listed == before) return;
  std::ostringstream text;
  text << inventory_heading;
  for (const auto& [name, mount_point] : listed) text << std::quoted(name) << ' ' << std::quoted(mount_point) << '\n';
  const ReplaceOptions readable{.mode = 0644, .is_synced = true};
  if (!replace_file(path(), text.str(), readable) && ::access(path().c_str(), F_OK) != 0)
    replace_file(in_state_, text.str(), readable);
}

std::vector<std::string> Inventory::missing_among(const std::vector<InventoryItem>& items) const {
  const auto listed = read();
  std::vector<std::string> paths;
  for (const auto& item : items) {
    const auto entry = listed.find(item.name);
    if (entry == listed.end() || std::ranges::count(paths, item.path) > 0) continue;
    const auto presence = presence_of(item);
    if (presence == Presence::missing || (presence == Presence::present && is_unmounted(item.path, entry->second)))
      paths.push_back(item.path);
  }
  return paths;
}

Status Inventory::check(const std::vector<InventoryItem>& items) const {
  std::string paths;
  for (const auto& each : missing_among(items)) paths += (paths.empty() ? "" : ", ") + each;
  if (paths.empty()) return success();
  return refusal({ReasonCode::site_files_gone, {{"paths", paths}, {"inventory", path()}}});
}

void Inventory::note_present(const std::vector<InventoryItem>& items) const {
  const auto listed = read();
  MountPoints present;
  for (const auto& item : items) {
    if (presence_of(item) != Presence::present) continue;
    const auto entry = listed.find(item.name);
    if (entry == listed.end() || !is_unmounted(item.path, entry->second))
      present[item.name] = mount_point_of(item.path);
  }
  add(present);
}

void Inventory::clear() const {
  for (const auto& file : {beside_config_, in_state_}) ::unlink(file.c_str());
}

}  // namespace hansa
