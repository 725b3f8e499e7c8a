// WatchedTree: what the miss layer shows beneath one overlay, and which of the look-ups there are misses.
//
// An overlay asks its lowest layer only about names in folders that this layer has too. So the tree repeats every
// folder of the higher layers, but no file. It also has the folders that the spec shows (RunMisses::shown).
//
// Paths are relative to the overlay's top. They begin with a slash, and the top itself is "".
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// This folder of a home in memory stays on disk, because programs download gigabytes into it.
inline constexpr const char* cache_in_home = "/.cache";

// The layers above one miss layer.
struct HigherLayers {
  enum Kind : std::uint8_t {
    invented,  // a read-only folder that the wrapper made for mount points
    system,    // the published system of the job's site
    home,
    home_in_memory,  // its upper layer is a tmpfs, because the run's folder can't be one
    folder,
  };
  Kind kind = invented;
  std::string top;  // the overlay's name in the list: an absolute path without a last slash, "~" or "."
  Fd fixed;         // the layer that never changes, if there is one
  Fd upper;         // the layer into which the job writes, if there is one
};

class WatchedTree {
 public:
  // Reads the names in the upper layer, so construct it before the job runs.
  WatchedTree(const RunSpec& spec, HigherLayers layers);

  enum class Entry : std::uint8_t { folder, file, missing };
  Entry entry_at(const std::string& path) const;
  // Whether the job has made this missing name itself, and so did not want the file of home.
  bool was_made(const std::string& path) const;
  // Whether a listing of this folder lacks the names that it has at home.
  bool lacks_entries(const std::string& path) const;

  std::string name_in_list(const std::string& path) const;
  bool is_writable() const { return layers_.upper.valid(); }
  mode_t folder_mode() const;
  // Call it when the job is dead. It copies a home in memory to the run's folder, where the daemon collects it.
  void keep_home() const;

 private:
  void note_first_entries();
  void show_with_parents(const std::string& name);

  const RunSpec& spec_;
  HigherLayers layers_;
  std::set<std::string> shown_;
  // The upper layer's entries at the start. The job may delete or rename them, and they are still no misses.
  std::unordered_map<std::string, Entry> first_entries_;
};

}  // namespace hansa
