#include "src/site/staging/checkpoints/held_checkpoints.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include "messages/transfers.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {
namespace {

std::string in_mb(std::uint64_t bytes) {
  return std::to_string((bytes + 999'999) / 1'000'000) + " MB";
}

}  // namespace

HeldCheckpoints::HeldCheckpoints(ManifestBook& book, ChunkStore& chunks, std::string disk, std::uint64_t free_min)
    : book_(book), chunks_(chunks), disk_(std::move(disk)), free_min_(free_min) {
  for (const auto& holder : book_.holders()) {
    if (!holder.starts_with(checkpoint_prefix)) continue;
    if (const auto held = book_.get(holder); held.ok()) set_size(holder, Size{.held = held->size_bytes()});
  }
}

void HeldCheckpoints::set_size(const std::string& holder, std::optional<Size> size) {
  const std::lock_guard lock(mutex_);
  if (size) {
    sizes_[holder] = *size;
  } else {
    sizes_.erase(holder);
  }
  std::uint64_t all = 0;
  for (const auto& [name, each] : sizes_) all += each.held + each.coming;
  chunks_.set_allowance(all);
}

Status HeldCheckpoints::make_room(const std::string& holder, std::uint64_t bytes, std::uint64_t missing) {
  struct statvfs space {};
  if (::statvfs(disk_.c_str(), &space) == 0) {
    const auto free = std::uint64_t{space.f_bavail} * space.f_frsize;
    if (free < free_min_ || free - free_min_ < missing) {
      return refusal(
          {ReasonCode::checkpoint_lacks_space,
           {{"needed", in_mb(missing)}, {"disk", disk_}, {"free", in_mb(free)}, {"reserved", in_mb(free_min_)}}});
    }
  }
  Size size;
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = sizes_.find(holder); known != sizes_.end()) size = known->second;
  }
  size.coming = bytes;
  set_size(holder, size);
  return success();
}

Status HeldCheckpoints::put(const std::string& holder, Manifest files, const ManifestEntry& list) {
  files.entries.push_back(list);
  const auto bytes = files.size_bytes();
  auto held = book_.put(holder, files);
  if (held.ok()) set_size(holder, Size{.held = bytes});
  return held;
}

void HeldCheckpoints::drop(const std::string& holder) {
  if (!has(holder)) return;
  book_.drop(holder);
  set_size(holder, std::nullopt);
}

bool HeldCheckpoints::has(const std::string& holder) const {
  const std::lock_guard lock(mutex_);
  return sizes_.contains(holder);
}

Result<Manifest> HeldCheckpoints::files_of(const std::string& holder) const {
  auto files = book_.get(holder);
  if (files.ok()) std::erase_if(files->entries, [](const ManifestEntry& entry) { return entry.path == list_entry; });
  return files;
}

std::optional<CheckpointState> HeldCheckpoints::state_of(const std::string& holder) const {
  const auto files = has(holder) ? book_.get(holder) : Result<Manifest>(not_found(ReasonCode::checkpoint_not_found));
  const auto* list = files.ok() ? list_in(*files) : nullptr;
  struct stat facts {};
  if (list == nullptr || ::stat(book_.path_of(holder).c_str(), &facts) != 0) return std::nullopt;
  return CheckpointState{.list = list->chunks,
                         .list_bytes = list->size_bytes,
                         .bytes = files->size_bytes() - list->size_bytes,
                         .written = {std::int64_t{facts.st_mtim.tv_sec} * 1000 + facts.st_mtim.tv_nsec / 1'000'000}};
}

}  // namespace hansa::staging
