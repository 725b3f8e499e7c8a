// The part of VolumeCache that holds layers: the inputs that the runs of one party share (inputs/shared_inputs.hpp).
#include <fcntl.h>

#include <algorithm>
#include <chrono>

#include "src/files/files.hpp"
#include "src/site/staging/volumes/volume_cache.hpp"

namespace hansa::staging {

static std::string runs_of_layer(const VolumeCache::Entry& layer) {
  return layer.folder + "/runs";
}

// The journal does not name a run's layer, so a later daemon learns from this file that the layer is in use.
static Status note_run_of_layer(const VolumeCache::Entry& layer, const RunKey& run) {
  const auto folder = make_folder(runs_of_layer(layer));
  if (!folder) return folder.error();
  const Fd file(::openat(folder->get(), file_name(run).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  return file.valid() ? success() : Status(file_error(ReasonCode::path_not_created, runs_of_layer(layer), errno));
}

void VolumeCache::take_up_runs_of(const Entry& layer) {
  for_each_name(runs_of_layer(layer), [&](const std::string& name) {
    if (const auto run = parse_run_file_name(name)) pins_[*run].push_back(layer.hash);
  });
}

Result<CachedLayer> VolumeCache::layer(const LayerWish& wish, const FillLayer& fill) {
  std::unique_lock lock(mutex_);
  if (wish.user) pins_[*wish.user].push_back(wish.hash);
  layer_is_free_.wait(lock, [&] { return busy_layers_.insert(wish.hash).second; });
  lock.unlock();
  const auto found = find_layer(wish);
  const auto entry = found ? Result<Slot>(found) : make_layer(wish, fill);
  const auto noted = entry && wish.user ? note_run_of_layer(**entry, *wish.user) : success();
  lock.lock();
  busy_layers_.erase(wish.hash);
  layer_is_free_.notify_all();
  if (!entry || !noted) return entry ? noted.error() : entry.error();
  return CachedLayer{(*entry)->files_folder(), (*entry)->file_bytes};
}

VolumeCache::Slot VolumeCache::find_layer(const LayerWish& wish) {
  std::unique_lock lock(mutex_);
  const auto found = std::ranges::find_if(entries_, [&](const Slot& each) {
    return each->is_layer && each->is_whole() && each->hash == wish.hash && each->origin == wish.origin.value;
  });
  const auto entry = found != entries_.end() ? *found : nullptr;
  return entry && use(*entry, lock) ? entry : nullptr;
}

Result<VolumeCache::Slot> VolumeCache::make_layer(const LayerWish& wish, const FillLayer& fill) {
  if (!fill) return not_found(ReasonCode::volume_not_stored);
  auto entry = begin(wish.origin, {.hash = wish.hash}, wish.organisation);
  if (!entry) return entry;
  auto& layer = **entry;
  std::unique_lock lock(mutex_);
  layer.is_layer = true;
  lock.unlock();
  const auto reserved = reserve(layer, wish.bytes, 0, wish.bytes);
  const auto bytes = reserved ? fill(layer.files_folder()) : reserved.error();
  const auto completed = bytes ? complete(layer, *bytes) : bytes.error();
  if (completed) return entry;
  remove_volume_tree(layer.folder);
  lock.lock();
  std::erase(entries_, *entry);
  return completed.error();
}

// Each edit of a folder makes a new layer, so layers that nobody has used for an hour go even if the cache has room.
void VolumeCache::tidy_layers() {
  constexpr std::int64_t idle_seconds_max = 3'600;
  std::unique_lock lock(mutex_);
  auto layers = entries_;
  std::erase_if(layers, [](const Slot& each) { return !each->is_layer || each->is_filling; });
  lock.unlock();
  for (const auto& layer : layers) {
    for_each_name(runs_of_layer(*layer), [&](const std::string& name) {
      const auto run = parse_run_file_name(name);
      if (!run || !is_alive_(*run)) ::unlink((runs_of_layer(*layer) + "/" + name).c_str());
    });
    if (seconds_unused(layer->folder) > idle_seconds_max) evict_unless_pinned(layer);
  }
}

}  // namespace hansa::staging
