#include "tests/support/fault_disk.hpp"

#include <algorithm>

#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

std::uint64_t mix(std::uint64_t value) {
  value += 0x9e3779b97f4a7c15ull;
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9ull;
  value = (value ^ value >> 27) * 0x94d049bb133111ebull;
  return value ^ value >> 31;
}

Error dead() {
  return internal_error("the daemon of this disk has died");
}

bool lies_in(const std::string& folder, const std::string& path) {
  return parent_of(path) == folder;
}

}  // namespace

void FaultDisk::set_faults(const DiskFaults& faults) {
  const std::lock_guard lock(mutex_);
  faults_ = faults;
  calls_ = 0;
  dies_at_ = ~0ull;
}

void FaultDisk::die_after(std::uint64_t calls) {
  const std::lock_guard lock(mutex_);
  dies_at_ = calls_ + calls;
}

bool FaultDisk::is_dead() const {
  const std::lock_guard lock(mutex_);
  return calls_ >= dies_at_;
}

void FaultDisk::restart(bool power_was_lost) {
  const std::lock_guard lock(mutex_);
  dies_at_ = ~0ull;
  if (power_was_lost) lose_power();
}

// Whether this call reaches the disk.
bool FaultDisk::call() {
  if (calls_ >= dies_at_) return false;
  ++calls_;
  return true;
}

std::uint64_t FaultDisk::roll(std::string_view kind, const std::string& path) {
  const auto key = std::string(kind) + ' ' + path;
  return mix(seed_ ^ mix(std::hash<std::string>()(key)) ^ mix(++rolls_[key]));
}

bool FaultDisk::fails(std::string_view kind, const std::string& path, unsigned per_thousand) {
  return per_thousand > 0 && calls_ <= faults_.calls && roll(kind, path) % 1000 < per_thousand;
}

Status FaultDisk::make_folder(const std::string& path) {
  const std::lock_guard lock(mutex_);
  if (calls_ >= dies_at_) return dead();  // as files_in
  folders_.insert(path);
  folders_on_disk_.insert(path);
  return success();
}

std::vector<Disk::File> FaultDisk::files_in(const std::string& folder) {
  const std::lock_guard lock(mutex_);
  std::vector<File> files;
  if (calls_ >= dies_at_) return files;  // no call that counts: a store opens 256 folders
  for (auto file = files_.lower_bound(folder + '/'); file != files_.end() && file->first.starts_with(folder + '/');
       ++file) {
    if (lies_in(folder, file->first)) {
      files.push_back({file->first.substr(folder.size() + 1), file->second->bytes.size()});
    }
  }
  return files;
}

Result<std::string> FaultDisk::read(const std::string& path, std::size_t bytes_max) {
  const std::lock_guard lock(mutex_);
  if (!call()) return dead();
  const auto file = files_.find(path);
  if (file == files_.end()) return not_found(path + " does not exist");
  auto bytes = file->second->bytes;
  if (bytes.size() > bytes_max) return corrupt(path + " is too long");
  if (!bytes.empty() && fails("damage", path, faults_.damage)) bytes[roll("byte", path) % bytes.size()] ^= 0x55;
  return bytes;
}

Status FaultDisk::write(const std::string& path, std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  if (!call()) return dead();
  const auto period = std::to_string(writes_++ / 8);
  const bool full = faults_.full > 0 && calls_ <= faults_.calls &&
                    mix(seed_ ^ std::hash<std::string>()(period)) % 1000 < faults_.full;
  if (full) return overloaded("can't write '" + path + "': the disk is full");
  if (fails("write", path, faults_.write)) return internal_error("can't write '" + path + "': input/output error");
  folders_.insert(parent_of(path));
  files_[path] = std::make_shared<Content>(Content{.bytes = std::string(bytes)});
  return success();
}

void FaultDisk::remove(const std::string& path) {
  const std::lock_guard lock(mutex_);
  if (call()) files_.erase(path);
}

Status FaultDisk::sync(const std::string& path) {
  const std::lock_guard lock(mutex_);
  if (!call()) return dead();
  if (const auto file = files_.find(path); file != files_.end()) return sync_file(path, *file->second);
  return folders_.contains(path) ? sync_folder(path) : Status(not_found("'" + path + "' does not exist"));
}

Status FaultDisk::sync_file(const std::string& path, Content& content) {
  if (!content.on_disk && fails("sync", path, faults_.sync)) {
    files_.erase(path);
    return corrupt("can't sync '" + path + "': input/output error");
  }
  content.on_disk = true;
  return success();
}

Status FaultDisk::sync_folder(const std::string& folder) {
  std::vector<std::string> pending, pending_folders;
  for (const auto& path : folders_) {
    if (lies_in(folder, path) && !folders_on_disk_.contains(path)) pending_folders.push_back(path);
  }
  for (const auto& [path, content] : files_) {
    const auto known = on_disk_.find(path);
    const bool is_new = known == on_disk_.end() || known->second != content;
    if (lies_in(folder, path) && is_new) pending.push_back(path);
  }
  if (!(pending.empty() && pending_folders.empty()) && fails("sync", folder, faults_.sync)) {
    for (const auto& path : pending) files_.erase(path);
    for (const auto& path : pending_folders) {
      folders_.erase(path);
      std::erase_if(files_, [&](const auto& file) { return lies_in(path, file.first); });
    }
    return corrupt("can't sync '" + folder + "': input/output error");
  }
  for (const auto& path : pending) on_disk_[path] = files_.at(path);
  std::erase_if(on_disk_, [&](const auto& one) { return lies_in(folder, one.first) && !files_.contains(one.first); });
  folders_on_disk_.insert(pending_folders.begin(), pending_folders.end());
  return success();
}

void FaultDisk::lose_power() {
  std::erase_if(folders_, [&](const auto& path) {
    return !folders_on_disk_.contains(path) && roll("folder survives", path) % 2 == 0;
  });
  std::set<std::string> paths;
  for (const auto* names : {&files_, &on_disk_}) {
    for (const auto& [path, content] : *names) paths.insert(path);
  }
  std::map<std::string, Node> left;
  for (const auto& path : paths) {
    const auto content = folders_.contains(parent_of(path)) ? survivor(path) : nullptr;
    if (content == nullptr) continue;
    if (!content->on_disk) tear(path, *content);
    left[path] = std::make_shared<Content>(Content{.bytes = content->bytes, .on_disk = true});
  }
  files_ = on_disk_ = std::move(left);
  folders_on_disk_ = folders_;
}

// What the name leads to afterwards: where the disk has another state than the readers saw, either.
FaultDisk::Node FaultDisk::survivor(const std::string& path) {
  const auto seen = files_.find(path), synced = on_disk_.find(path);
  const auto now = seen == files_.end() ? nullptr : seen->second;
  const auto before = synced == on_disk_.end() ? nullptr : synced->second;
  return roll("name survives", path) % 2 == 0 ? before : now;
}

void FaultDisk::tear(const std::string& path, Content& content) {
  auto& bytes = content.bytes;
  const auto kept = bytes.empty() ? 0 : roll("tear", path) % bytes.size();
  const auto way = roll("way", path) % 3;
  if (way == 0) return;  // it was written back in time
  if (way == 1) {
    bytes.resize(kept);
  } else {
    std::fill(bytes.begin() + static_cast<std::ptrdiff_t>(kept), bytes.end(), '\0');
  }
}

}  // namespace hansa::staging
