// VolumeStore: the uploaded volumes of all users of this site, a folder for each. Any thread.
#pragma once

#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa::staging {

class VolumeStore {
 public:
  using NeededBy = std::function<std::set<ContentHash>(const ContentHash& user)>;

  VolumeStore(const VolumeOptions& options, NeededBy needed) : options_(options), needed_(std::move(needed)) {
    for_each_name(options.store_folder, [this](const std::string& name) {
      if (const auto user = parse_hash(name)) of(*user);
    });
  }

  // `user` is a ChunkOwner::id.
  UserVolumes& of(const ContentHash& user) {
    const std::lock_guard lock(mutex_);
    const auto folder = options_.store_folder + "/" + to_hex(user);
    const auto on_whole = std::bind_front(&VolumeStore::note_holder, this);
    return users_.try_emplace(user, options_, folder, std::bind_front(needed_, user), on_whole).first->second;
  }

  // The store of any user who has the volume, or null. Use it only for jobs whose right was checked at submission.
  UserVolumes* holder_of(const ContentHash& volume) {
    if (auto* last = last_holder_of(volume); last != nullptr && last->has(volume)) return last;
    for (auto* user : all()) {
      if (!user->has(volume)) continue;
      note_holder(*user, volume);
      return user;
    }
    return nullptr;
  }

  void collect_garbage() {
    for (auto* user : all()) user->collect_garbage();
    const std::lock_guard lock(mutex_);
    std::erase_if(holders_, [](const auto& each) { return !each.second->has(each.first); });
  }

 private:
  void note_holder(UserVolumes& user, const ContentHash& volume) {
    const std::lock_guard lock(mutex_);
    holders_[volume] = &user;
  }

  UserVolumes* last_holder_of(const ContentHash& volume) {
    const std::lock_guard lock(mutex_);
    const auto found = holders_.find(volume);
    return found == holders_.end() ? nullptr : found->second;
  }

  std::vector<UserVolumes*> all() {
    const std::lock_guard lock(mutex_);
    std::vector<UserVolumes*> users;
    users.reserve(users_.size());
    for (auto& user : users_) users.push_back(&user.second);
    return users;
  }

  const VolumeOptions& options_;
  const NeededBy needed_;
  std::mutex mutex_;
  std::map<ContentHash, UserVolumes> users_;
  std::map<ContentHash, UserVolumes*> holders_;  // who last had each volume, so that not every user is asked
};

}  // namespace hansa::staging
