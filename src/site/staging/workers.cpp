#include "src/site/staging/workers.hpp"

#include <algorithm>

#include "src/site/staging/clock.hpp"

namespace hansa::staging {

Workers::Workers(int chunk_threads, std::function<void(Event)> post)
    : post_(std::move(post)),
      chunks_({"reading and storing of chunks", {.total = static_cast<std::uint64_t>(std::max(1, chunk_threads))}}) {}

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

void Workers::stop() {
  checkpoints_.stop();
  folders_.stop();
  uploads_.stop();
  files_.stop();
  chunks_.stop();
}

}  // namespace hansa::staging
