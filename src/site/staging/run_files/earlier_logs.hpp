// The logs of a job's runs that ended early, as one manifest in the folder state/outputs.
//
// Each run has the two entries EPOCH/stdout and EPOCH/stderr, also if they are empty. The oldest run comes first.
#pragma once

#include <string>
#include <vector>

#include "protocol/wire/bulk_messages.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

std::string earlier_logs_holder(const JobId& job);

class EarlierLogs {
 public:
  EarlierLogs(const ManifestBook& outputs, const JobId& job);

  // Adds stdout and stderr from a run's results. Beyond 1,000 runs, the oldest is dropped.
  void add(Epoch epoch, const Manifest& results);
  const Manifest& manifest() const { return logs_; }

  const ManifestEntry* of_run(Epoch epoch, LogStream stream) const;
  std::vector<const ManifestEntry*> of_all_runs(LogStream stream) const;

 private:
  Manifest logs_;
};

}  // namespace hansa::staging
