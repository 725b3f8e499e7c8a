#include "src/backends/slurm/alarms.hpp"

#include <unistd.h>

#include <algorithm>

#include "src/node/run/boot_timer.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

Alarms::Alarms(EventLoop& loop) : timer_(make_boot_timer()) {
  loop.watch(timer_, token);
}

void Alarms::after(Duration delay, Task task) {
  tasks_.emplace(boottime_us() + std::max<std::int64_t>(0, delay.count()), std::move(task));
  arm();
}

void Alarms::arm() {
  set_boot_timer(timer_, tasks_.empty() ? std::nullopt : std::optional(tasks_.begin()->first));
}

void Alarms::on_ready() {
  std::uint64_t expirations = 0;
  if (::read(timer_.get(), &expirations, sizeof expirations) < 0) return;
  const auto now = boottime_us();
  while (!tasks_.empty() && tasks_.begin()->first <= now) {
    const auto task = std::move(tasks_.extract(tasks_.begin()).mapped());
    task();
  }
  arm();
}

}  // namespace hansa
