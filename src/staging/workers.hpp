// Where and when the work of staging is done: on its loop, now or later, or by one of its pools of threads.
//
// Chunks and whole folders have separate pools, so that a chunk that a peer asks for never waits behind a bundle.
//
// Threading: post() and the pools from any thread; all else from the loop.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "hansa/types/time.hpp"
#include "src/os/fair_workers.hpp"
#include "src/staging/user_workers.hpp"

namespace hansa::staging {

class Workers {
 public:
  using Event = std::function<void()>;

  // `post` hands an event to the loop. `file_threads` are those of one user.
  Workers(int chunk_threads, int file_threads, std::function<void(Event)> post);

  void post(Event event) const { post_(std::move(event)); }
  void after(Duration wait, Event event);
  // Carries out what after() was given and is due.
  void run_due(Instant now);
  Instant deadline() const { return delayed_.empty() ? end_of_time : delayed_.begin()->first; }

  // Checks, stores and reads single chunks.
  FairWorkers& chunks() { return chunks_; }
  // Checks and stores the chunks that users upload.
  UserWorkers& uploads() { return uploads_; }
  // Packs and unpacks whole folders.
  UserWorkers& files() { return files_; }
  // Reads and writes the submission folders of this account, in order: two of its jobs may have changed the same file.
  UserWorkers::Queue folders_of(const std::string& account) { return folders_.of(account); }
  // Looks at the checkpoint folders of running jobs.
  UserWorkers& checkpoints() { return checkpoints_; }

  // Once the loop has stopped.
  void stop();

 private:
  const std::function<void(Event)> post_;
  std::multimap<Instant, Event> delayed_;
  FairWorkers chunks_;
  UserWorkers uploads_{8, 4};
  UserWorkers files_;
  UserWorkers checkpoints_{8, 1};
  UserWorkers folders_{64, 1};  // many: a file system that hangs holds one for each of its users
};

}  // namespace hansa::staging
