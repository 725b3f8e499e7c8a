#include "src/site/staging/run_files/earlier_logs.hpp"

#include <algorithm>

#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

const char* log_suffix(LogStream stream) {
  return stream == LogStream::out ? "/stdout" : "/stderr";
}

std::string log_path(Epoch epoch, LogStream stream) {
  return std::to_string(epoch.value) + log_suffix(stream);
}

}  // namespace

std::string earlier_logs_holder(const JobId& job) {
  return "earlier-logs-" + file_name(job);
}

EarlierLogs::EarlierLogs(const ManifestBook& outputs, const JobId& job) {
  if (auto stored = outputs.get(earlier_logs_holder(job))) logs_ = std::move(*stored);
}

void EarlierLogs::add(Epoch epoch, const Manifest& results) {
  constexpr std::size_t entries_max = 2'000;
  auto& entries = logs_.entries;
  for (const auto stream : {LogStream::out, LogStream::err}) {
    const auto found = std::ranges::find(results.entries, stream == LogStream::out ? stdout_entry : stderr_entry,
                                         &ManifestEntry::path);
    // A log that shares a chunk with other small files is stored as empty, as this site has no chunk of it alone.
    auto log = found == results.entries.end() || results.is_shared(*found) ? ManifestEntry{} : *found;
    log.path = log_path(epoch, stream);
    std::erase_if(entries, [&](const ManifestEntry& known) { return known.path == log.path; });
    entries.push_back(std::move(log));
    if (entries.size() > entries_max) entries.erase(entries.begin());
  }
}

const ManifestEntry* EarlierLogs::of_run(Epoch epoch, LogStream stream) const {
  const auto found = std::ranges::find(logs_.entries, log_path(epoch, stream), &ManifestEntry::path);
  return found == logs_.entries.end() ? nullptr : &*found;
}

std::vector<const ManifestEntry*> EarlierLogs::of_all_runs(LogStream stream) const {
  std::vector<const ManifestEntry*> logs;
  for (const auto& entry : logs_.entries) {
    if (entry.path.ends_with(log_suffix(stream))) logs.push_back(&entry);
  }
  return logs;
}

}  // namespace hansa::staging
