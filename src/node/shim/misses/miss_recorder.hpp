// MissRecorder: appends each distinct miss once to a run's list (src/base/os/miss_list.hpp).
//
// The kernel looks a name up before it creates it, and that look-up can't be told from a miss. So each miss waits for a
// moment, and is dropped if the job has made the name by then.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_set>

#include "src/base/os/miss_list.hpp"
#include "src/node/shim/misses/watched_tree.hpp"

namespace hansa {

class MissRecorder {
 public:
  explicit MissRecorder(int list) : list_(list) {}

  void note(MissKind kind, const WatchedTree& tree, std::string path);
  // How long the caller may wait before it calls write_due(), as a timeout for poll().
  int patience_ms() const;

  // Both return false if the list is full or can't be written. It then lacks misses.
  bool write_due() { return write_until(boottime_us()); }
  // Writes all misses that still wait, and ignores later ones.
  bool finish();

 private:
  struct Waiting {
    MissKind kind;
    const WatchedTree* tree;
    std::string path;
    std::size_t hash;  // of its record
    std::int64_t due_us;
  };
  bool remember_if_made(const Waiting& miss);
  bool write_until(std::int64_t now_us);

  const int list_;
  std::uint64_t list_bytes_ = 0;
  bool is_finished_ = false;
  std::deque<Waiting> waiting_;
  // Hashes of records. The kernel asks about a name again when it has dropped its cached answer.
  std::unordered_set<std::size_t> written_;
  std::unordered_set<std::size_t> made_;
};

}  // namespace hansa
