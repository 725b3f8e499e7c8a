// Which states of checkpoint folders this site keeps, and the room that they take.
//
// Problem: a checkpoint may have hundreds of GB, far more than the chunk store may grow to, and must neither be cut
// short by that limit nor drive out what other jobs need. Idea: the store's limit is raised by the size of each state
// that is held or coming; only the disk bounds it. A state is held like any other manifest, together with the chunks of
// its own list.
//
// Threading: every method may be called from any thread.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "hansa/types/checkpoint.hpp"
#include "hansa/types/result.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

class HeldCheckpoints {
 public:
  // `disk`: a folder on it. `free_min`: what must stay free there.
  HeldCheckpoints(ManifestBook& book, ChunkStore& chunks, std::string disk, std::uint64_t free_min);

  // Before a state of `bytes` comes, `missing` of which are not in the store yet. `refused` when the disk has no room.
  Status make_room(const std::string& holder, std::uint64_t bytes, std::uint64_t missing);
  // Replaces what the holder had. `list` names the chunks of the state's encoded manifest.
  Status put(const std::string& holder, Manifest files, const ManifestEntry& list);
  void drop(const std::string& holder);
  bool has(const std::string& holder) const;

  // What the holder has, without the entry of its list.
  Result<Manifest> files_of(const std::string& holder) const;
  // As it is told to others; written: when it was put here.
  std::optional<CheckpointState> state_of(const std::string& holder) const;

 private:
  struct Size {
    std::uint64_t held = 0;
    std::uint64_t coming = 0;
  };
  void set_size(const std::string& holder, std::optional<Size> size);

  ManifestBook& book_;
  ChunkStore& chunks_;
  const std::string disk_;
  const std::uint64_t free_min_;
  mutable std::mutex mutex_;
  std::map<std::string, Size> sizes_;
};

}  // namespace hansa::staging
