#include <algorithm>

#include "src/site/staging/volumes/output_volumes.hpp"

namespace hansa::staging {
namespace {

// Fetches an output volume from its host. It skips only chunks of the job's own volumes, or a host could put any of the
// user's data into the volume just by naming its hash.
struct OutputPull {
  VolumeDownload& download;
  UserVolumes& store;
  const JobRequest& request;
  std::set<ContentHash> asked{};

  Status fetch(const ContentHash& volume, const VolumeLimits& limits) {
    const ReadChunk read = std::bind_front(&OutputPull::fetch_chunk, this);
    const auto index = read_index(volume, read);
    if (!index) return index.error();
    if (auto fits = limits.check(index->bytes, index->files); !fits) return fits;
    return for_each_part(*index, read, std::bind_front(&OutputPull::fetch_part, this));
  }

  Status fetch_part(const VolumePart& part) {
    auto wanted = part.chunks;
    std::erase_if(wanted, [&](const SizedChunk& chunk) {
      return !asked.insert(chunk.hash).second || std::ranges::any_of(request.volumes, [&](const Volume& own) {
        return store.has_chunk(own.hash, chunk.hash);
      });
    });
    for (const auto& chunk : wanted) download.want(chunk);
    for (const auto& chunk : wanted) {
      if (const auto bytes = fetch_chunk(chunk.hash); !bytes) return bytes.error();
    }
    return success();
  }

  Result<std::string> fetch_chunk(const ContentHash& hash) {
    auto chunk = download.take(hash);
    if (auto stored = chunk ? store.put(hash, chunk->zstd) : chunk.error(); !stored) return stored.error();
    return std::move(chunk->bytes);
  }
};

}  // namespace

// Fetches only the data sets that the job's request names, whatever else the host reports.
void OutputVolumes::bring(const PullOutputs& command, std::function<void(MadeDatasets)> done) {
  const auto request = seams_.request_of(command.run.job);
  std::map<std::uint64_t, Transfer> own;
  const std::lock_guard lock(mutex_);
  for (const auto& output : request->datasets->outputs) {
    const auto made = std::ranges::find(command.datasets, output.name, &Volume::name);
    if (made == command.datasets.end()) continue;
    const VolumeGet pattern{.request = ++last_number_, .run = command.run, .volume = made->hash};
    own[pattern.request] = {command.run, command.host, output, made->hash,
                            std::make_shared<VolumeDownload>(seams_.sender, command.host, pattern)};
  }
  transfers_.insert(own.begin(), own.end());
  workers_.of(holder_of(*request).at(command.host)).submit([this, request, own, done = std::move(done)] {
    MadeDatasets made;
    for (const auto& [number, transfer] : own) {
      made.add(transfer.output, add_version(transfer, *request));
      const std::lock_guard again(mutex_);
      transfers_.erase(number);
    }
    done(std::move(made));
  });
}

Result<Volume> OutputVolumes::fetch(const RunKey& run, const SiteName& host, const ContentHash& volume,
                                    const JobRequest& request, const std::atomic<bool>& cancelled) {
  std::unique_lock lock(mutex_);
  const VolumeGet pattern{.request = ++last_number_, .run = run, .volume = volume};
  const Transfer transfer{run, host, {}, volume, std::make_shared<VolumeDownload>(seams_.sender, host, pattern)};
  transfers_[pattern.request] = transfer;
  lock.unlock();
  if (cancelled) transfer.download->stop();
  auto fetched = pull_into_store(transfer, request);
  lock.lock();
  transfers_.erase(pattern.request);
  return fetched;
}

Result<Volume> OutputVolumes::pull_into_store(const Transfer& transfer, const JobRequest& request) {
  auto& store = users_.of(seams_.owner_of(request));
  OutputPull pull{*transfer.download, store, request};
  const auto fetched = transfer.host == options_.self ? success() : pull.fetch(transfer.volume, options_.limits);
  return fetched ? store.commit(transfer.volume) : fetched.error();
}

Result<Volume> OutputVolumes::add_version(const Transfer& transfer, const JobRequest& request) {
  auto volume = pull_into_store(transfer, request);
  if (!volume) return volume;
  volume->name = transfer.output.name;
  const auto version = seams_.add_version(request, *volume);
  if (!version) return version.error();
  volume->version = *version;
  return volume;
}

void OutputVolumes::give_up(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  for (const auto& [number, transfer] : transfers_) {
    if (transfer.run == run) transfer.download->stop();
  }
}

std::shared_ptr<VolumeDownload> OutputVolumes::download_for(const SiteName& from, std::uint64_t request) {
  const std::lock_guard lock(mutex_);
  const auto found = transfers_.find(request);
  return found != transfers_.end() && found->second.host == from ? found->second.download : nullptr;
}

void OutputVolumes::on_link(const SiteName& peer, bool up) {
  const std::lock_guard lock(mutex_);
  for (const auto& [number, transfer] : transfers_) {
    if (transfer.host == peer) transfer.download->on_link(up);
  }
}

void OutputVolumes::stop() {
  std::unique_lock lock(mutex_);
  for (const auto& [number, transfer] : transfers_) transfer.download->stop();
  lock.unlock();
  workers_.stop();
}

}  // namespace hansa::staging
