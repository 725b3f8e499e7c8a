// Makes files durable, for many at once.
//
// A chunk's writer need not wait for the disk unless this site is about to be the only one that has it: a client's
// upload that is acknowledged, outputs whose host may drop them. Those wait here. One thread syncs whatever was asked
// for meanwhile as one batch.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

struct FilesToSync {
  std::vector<ContentHash> chunks;
  std::string outputs_of;  // whose manifest in the book of outputs; empty: nobody's
};

class DiskSync {
 public:
  DiskSync(ChunkStore& chunks, ManifestBook& outputs);
  ~DiskSync() { stop(); }

  // Calls `done` from the sync's own thread once the files, as they were at this call, and their names are on disk.
  // `corrupt`: the disk lost some of them. Those chunks are missing now, and the manifest has to be put again; that
  // they can be read proves nothing. Any other error: not tried.
  void sync(FilesToSync files, std::function<void(Status)> done);
  void stop();

 private:
  struct Waiting {
    FilesToSync files;
    std::function<void(Status)> done;
  };
  void run();
  void sync_batch(const std::vector<Waiting>& batch);

  ChunkStore& chunks_;
  ManifestBook& outputs_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Waiting> waiting_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace hansa::staging
