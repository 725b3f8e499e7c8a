#include "src/staging/workers.hpp"

#include <algorithm>

#include "src/staging/clock.hpp"

namespace hansa::staging {

Workers::Workers(int chunk_threads, int file_threads, std::function<void(Event)> post)
    : post_(std::move(post)), chunks_(std::max(1, chunk_threads)), files_(std::max(1, file_threads)) {}

void Workers::after(Duration wait, Event event) {
  delayed_.emplace(boot_now() + wait, std::move(event));
}

void Workers::run_due(Instant now) {
  while (!delayed_.empty() && delayed_.begin()->first <= now) {
    const auto event = std::move(delayed_.begin()->second);
    delayed_.erase(delayed_.begin());
    event();
  }
}

WorkerPool& Workers::folders_of(const std::string& account) {
  auto& worker = folders_[std::hash<std::string>{}(account) % folders_.size()];
  if (!worker) worker = std::make_unique<WorkerPool>(1);
  return *worker;
}

WorkerPool& Workers::checkpoints() {
  if (!checkpoints_) checkpoints_ = std::make_unique<WorkerPool>(1);
  return *checkpoints_;
}

void Workers::stop() {
  checkpoints_.reset();
  for (auto& worker : folders_) worker.reset();
  files_.stop();
  chunks_.stop();
}

}  // namespace hansa::staging
