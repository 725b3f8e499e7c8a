#include "src/site/staging/volumes/output_volumes.hpp"

#include "messages/transfers.hpp"
#include "src/site/staging/results/collect.hpp"

namespace hansa::staging {

static VolumeOptions options_for_guests(VolumeOptions options, VolumeCache& cache) {
  options.store_folder += "/made";
  options.retention = {};
  options.shrink_cache = std::bind_front(&VolumeCache::yield_disk, &cache);
  return options;
}

void MadeDatasets::add(const OutputDataset& output, Result<Volume> volume) {
  if (!volume)
    return missing.add(missing_file(
        output.folder, {ReasonCode::dataset_not_made, {{"dataset", output.name}, {"why", reason_of(volume.error())}}}));
  volume->name = output.name;
  volumes.push_back(std::move(*volume));
}

OutputVolumes::OutputVolumes(const VolumeOptions& options, const VolumeSeams& seams, VolumeStore& users,
                             VolumeCache& cache)
    : options_(options_for_guests(options, cache)),
      seams_(seams),
      users_(users),
      cache_(cache),
      guests_(options_, [this](const ContentHash&) { return with_kept({}); }) {
  remove_volume_tree(options_.store_folder + "/arriving");  // release 0.4.0 may have left chunks there
}

MadeDatasets OutputVolumes::make(const CollectOutputs& command, const Pack& pack, const std::atomic<bool>& cancelled) {
  auto& store =
      command.origin == options_.self ? users_.of(seams_.owner_of(*command.completed)) : store_of_guest(command.run);
  UserVolumesSink sink(store, [&](std::uint64_t) -> Status {
    return cancelled ? internal_error(ReasonCode::transfer_cancelled) : success();
  });
  MadeDatasets made;
  for (const auto& output : command.completed->datasets->outputs) {
    if (made.volumes.size() + made.missing.count == output_datasets_max) break;
    const auto hash = pack(output.folder, options_.limits, sink);
    auto volume = hash ? store.commit(*hash) : hash.error();
    if (volume) keep(command.run, *volume);
    made.add(output, std::move(volume));
  }
  for (const auto& volume : made.volumes) copy_to_cache(command, volume, cancelled);
  return made;
}

// Caches the volume before the run's end is reported, so bids for the next job count on it. Errors only cost a fetch.
void OutputVolumes::copy_to_cache(const CollectOutputs& command, const Volume& volume,
                                  const std::atomic<bool>& cancelled) {
  VolumeDownload nothing(seams_.sender, command.origin, {});
  const auto stop_if_cancelled = [&](std::uint64_t) {
    if (cancelled) nothing.stop();
  };
  auto& directory = seams_.directory;
  (void)fill_cache({.options = options_,
                    .store = command.origin == options_.self ? users_ : guests_,
                    .cache = cache_,
                    .download = nothing,
                    .origin = command.origin,
                    .volume = volume,
                    .on_progress = stop_if_cancelled,
                    .organisation = directory.organisation_of_run(command.run) ? directory.user_of(command.run) : "",
                    .is_in_store = true,
                    .owner = command.completed->route->owner});
}

void OutputVolumes::keep(const RunKey& run, const Volume& volume) {
  const std::lock_guard lock(mutex_);
  kept_[run].insert(volume.hash);
}

void OutputVolumes::keep_instead(const RunKey& run, const ContentHash& older, const ContentHash& newer) {
  const std::lock_guard lock(mutex_);
  kept_[run].erase(older);
  kept_[run].insert(newer);
  workers_.of({}).submit([this, older] {
    if (auto* store = guests_.holder_of(older)) store->release(older);
  });
}

void OutputVolumes::release(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  auto kept = kept_.extract(run);
  if (!kept) return;
  workers_.of({}).submit([this, hashes = std::move(kept.mapped())] {
    for (const auto& hash : hashes) {
      if (auto* store = guests_.holder_of(hash)) store->release(hash);
    }
  });
}

std::set<ContentHash> OutputVolumes::with_kept(std::set<ContentHash> needed) {
  const std::lock_guard lock(mutex_);
  for (const auto& [run, hashes] : kept_) needed.insert(hashes.begin(), hashes.end());
  return needed;
}

const UserVolumes* OutputVolumes::holder_for(const SiteName& from, const VolumeGet& get) {
  std::unique_lock lock(mutex_);
  const auto kept = kept_.find(get.run);
  if (kept == kept_.end() || !kept->second.contains(get.volume)) return nullptr;
  lock.unlock();
  return seams_.directory.is_origin(from, get.run) ? guests_.holder_of(get.volume) : nullptr;
}

}  // namespace hansa::staging
