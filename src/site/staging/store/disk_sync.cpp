#include "src/site/staging/store/disk_sync.hpp"

#include <set>
#include <utility>

#include "messages/transfers.hpp"
#include "src/base/os/thread_name.hpp"

namespace hansa::staging {

DiskSync::DiskSync(ChunkStore& chunks, ManifestBook& outputs)
    : chunks_(chunks), outputs_(outputs), thread_(named_thread("disk sync", [this] { run(); })) {}

void DiskSync::sync(FilesToSync files, std::function<void(Status)> done) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    waiting_.push_back({std::move(files), std::move(done)});
  }
  changed_.notify_one();
}

void DiskSync::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void DiskSync::run() {
  while (true) {
    std::vector<Waiting> batch;
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
      if (stopping_) return;
      batch.swap(waiting_);
    }
    sync_batch(batch);
  }
}

// All at once; then each is told of its own.
void DiskSync::sync_batch(const std::vector<Waiting>& batch) {
  std::set<ContentHash> chunks;
  std::set<std::string> holders;
  for (const auto& [files, done] : batch) {
    chunks.insert(files.chunks.begin(), files.chunks.end());
    if (!files.outputs_of.empty()) holders.insert(files.outputs_of);
  }
  const auto all_synced = chunks_.sync({chunks.begin(), chunks.end()});
  const auto lost = holders.empty() ? holders : outputs_.sync(holders);
  for (const auto& [files, done] : batch) {
    auto synced = all_synced.ok() ? success() : chunks_.sync(files.chunks);
    if (synced.ok() && lost.contains(files.outputs_of)) synced = corrupt(ReasonCode::output_list_not_kept);
    done(synced);
  }
}

}  // namespace hansa::staging
