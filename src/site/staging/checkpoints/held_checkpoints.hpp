// Which states of checkpoint folders this site keeps, and the room that they take.
//
// A checkpoint may have hundreds of GB, far beyond the limit of the chunk store. It must neither be cut short by that
// limit nor evict what other jobs need. So the store's limit is raised by the size of each state that is held or
// arriving, and only the disk bounds it. A state is held like any other manifest, together with the chunks of its list.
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
  // `disk` is any folder on the store's disk. `free_min` bytes must stay free there.
  HeldCheckpoints(ManifestBook& book, ChunkStore& chunks, std::string disk, std::uint64_t free_min);

  // Call it before a state of `bytes` arrives, of which `missing` are not stored yet. Refuses if the disk lacks room.
  Status make_room(const std::string& holder, std::uint64_t bytes, std::uint64_t missing);
  // Replaces what the holder had. `list` names the chunks of the state's encoded manifest.
  Status put(const std::string& holder, Manifest files, const ManifestEntry& list);
  void drop(const std::string& holder);
  bool has(const std::string& holder) const;

  // The files of the holder's state, without the entry that names its list.
  Result<Manifest> files_of(const std::string& holder) const;
  // The state as it is announced to other sites. Its `written` is the time at which it was stored here.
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
