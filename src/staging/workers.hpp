// Where and when the work of staging is done: on its loop, now or later, or by one of its pools of threads.
//
// Chunks and whole folders have separate pools, so that a chunk that a peer asks for never waits behind a bundle.
//
// Threading: post(), chunks() and files() from any thread; all else from the loop.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "hansa/types/time.hpp"
#include "src/staging/worker_pool.hpp"

namespace hansa::staging {

class Workers {
 public:
  using Event = std::function<void()>;

  // `post` hands an event to the loop.
  Workers(int chunk_threads, int file_threads, std::function<void(Event)> post);

  void post(Event event) const { post_(std::move(event)); }
  void after(Duration wait, Event event);
  // Carries out what after() was given and is due.
  void run_due(Instant now);
  Instant deadline() const { return delayed_.empty() ? end_of_time : delayed_.begin()->first; }

  // Checks, stores and reads single chunks.
  WorkerPool& chunks() { return chunks_; }
  // Packs and unpacks whole folders.
  WorkerPool& files() { return files_; }
  // Reads and writes the submission folders of this account, in order: two of its jobs may have changed the same file.
  WorkerPool& folders_of(const std::string& account);
  // Looks at the checkpoint folders of running jobs.
  WorkerPool& checkpoints();

  // Once the loop has stopped.
  void stop();

 private:
  const std::function<void(Event)> post_;
  std::multimap<Instant, Event> delayed_;
  WorkerPool chunks_;
  WorkerPool files_;
  std::unique_ptr<WorkerPool> checkpoints_;             // once it has work
  std::array<std::unique_ptr<WorkerPool>, 8> folders_;  // likewise
};

}  // namespace hansa::staging
