#include "src/node/shim/misses/miss_recorder.hpp"

#include <algorithm>

namespace hansa {
namespace {

constexpr std::int64_t time_to_make_us = 150'000;
// Waking this much later lets one write take many records.
constexpr std::int64_t batch_us = 20'000;
// Each hash takes about 40 bytes of memory. The limit in bytes alone would allow ten million short names.
constexpr std::size_t written_misses_max = 2'000'000;
constexpr std::size_t made_names_max = 500'000;

}  // namespace

// The previous miss is tested at once, because this look-up may be for the name to which the job will rename that file.
void MissRecorder::note(MissKind kind, const WatchedTree& tree, std::string path) {
  if (is_finished_) return;
  if (!waiting_.empty() && remember_if_made(waiting_.back())) waiting_.pop_back();
  const auto hash = std::hash<std::string>{}(miss_record(kind, tree.name_in_list(path)));
  if (!written_.contains(hash) && !made_.contains(hash))
    waiting_.push_back({kind, &tree, std::move(path), hash, boottime_us() + time_to_make_us});
}

// A name that `made_` has forgotten becomes a miss only if the job deletes it and seeks it again.
bool MissRecorder::remember_if_made(const Waiting& miss) {
  if (miss.kind != MissKind::sought || !miss.tree->was_made(miss.path)) return false;
  if (made_.size() == made_names_max) made_.clear();
  made_.insert(miss.hash);
  return true;
}

int MissRecorder::patience_ms() const {
  if (waiting_.empty()) return -1;
  return static_cast<int>(std::max<std::int64_t>(waiting_.front().due_us + batch_us - boottime_us(), 0) / 1'000);
}

bool MissRecorder::finish() {
  is_finished_ = true;
  return write_until(INT64_MAX);
}

bool MissRecorder::write_until(std::int64_t now_us) {
  std::string records;
  for (; !waiting_.empty() && waiting_.front().due_us <= now_us; waiting_.pop_front()) {
    const auto& miss = waiting_.front();
    if (!remember_if_made(miss) && written_.insert(miss.hash).second)
      records += miss_record(miss.kind, miss.tree->name_in_list(miss.path));
  }
  list_bytes_ += records.size();
  return list_bytes_ <= miss_list_bytes_max && written_.size() <= written_misses_max && write_all(list_, records);
}

}  // namespace hansa
