#include "src/site/metrics/counted_store.hpp"

#include <chrono>

namespace hansa {

CountedStore::CountedStore(Store& store, Metrics& metrics)
    : store_(store),
      seconds_(metrics.histogram("hansa_store_commit_seconds", "Time of a journal commit: one write and one sync.",
                                 seconds_buckets())),
      records_(metrics.counter("hansa_store_records_total", "Records committed.")),
      disk_full_(metrics.counter("hansa_store_disk_full_total", "Commits delayed because the disk was full.")),
      failures_(metrics.counter("hansa_store_failures_total", "Commits that failed; the site then stops.")) {}

Result<CommitResult> CountedStore::commit(std::span<const StoreRecord> records) {
  using SteadyClock = std::chrono::steady_clock;
  const auto began = SteadyClock::now();
  auto result = store_.commit(records);
  if (!result) {
    failures_.add();
  } else if (*result == CommitResult::disk_full) {
    disk_full_.add();
  } else {
    seconds_.observe(std::chrono::duration<double>(SteadyClock::now() - began).count());
    records_.add(static_cast<double>(records.size()));
  }
  return result;
}

}  // namespace hansa
