// Workers: runs staging's work, either on the staging event loop (now or after a delay) or in a pool of threads.
//
// Chunks and whole folders have separate pools, so that a chunk that a peer asks for never waits behind a bundle.
//
// Threading: post() and the pools from any thread; all else from the loop.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "hansa/types/time.hpp"
#include "src/base/os/fair_workers.hpp"

namespace hansa::staging {

class Workers {
 public:
  using Event = std::function<void()>;

  Workers(int chunk_threads, std::function<void(Event)> post);

  void post(Event event) const { post_(std::move(event)); }
  void after(Duration wait, Event event);
  void run_due(Instant now);
  Instant deadline() const { return delayed_.empty() ? end_of_time : delayed_.begin()->first; }

  FairWorkers& chunks() { return chunks_; }
  FairWorkers& uploads() { return uploads_; }
  FairWorkers::Queue files_of(const ShareHolder& holder) { return files_.of(root_as_operator(holder)); }
  // Reads and writes the submission folders of this account, in order: two of its jobs may have changed the same file.
  FairWorkers::Queue folders_of(const std::string& account) {
    return folders_.of(root_as_operator({.party = account}));
  }
  FairWorkers::Queue checkpoints_of(const ShareHolder& holder) { return checkpoints_.of(root_as_operator(holder)); }

  // Call it only after the event loop has stopped.
  void stop();

 private:
  const std::function<void(Event)> post_;
  std::multimap<Instant, Event> delayed_;
  FairWorkers chunks_;
  FairWorkers uploads_{SharedResource::uploaded_chunks};
  FairWorkers files_{SharedResource::run_folders};
  FairWorkers checkpoints_{SharedResource::checkpoints};
  FairWorkers folders_{SharedResource::submission_folders};
};

}  // namespace hansa::staging
