// The checkpoint folder of one run, packed whole or not at all.
//
// While the run goes on, look() is called periodically. It compares names, sizes and times with those of the last call:
// a state is finished when nothing but logs changed in between. A finished state is packed, reading only the files that
// changed since the last packing. If a file can't be transferred, or changes while it is read, the state is rejected.
// Only logs (file_history.hpp) may grow meanwhile.
//
// Threading: every method may be called from any thread; only one packs at a time.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/files/file_history.hpp"
#include "src/files/pack.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

struct WholeState {
  Manifest files;  // includes the folder itself; paths are relative to the run's folder
  ManifestEntry list;
  WallTime written;  // the newest modification time of any file
};

class CheckpointFolder {
 public:
  // Called before files are read, with the state's size and the number of its bytes that may be new.
  using MakeRoom = std::function<Status(std::uint64_t bytes, std::uint64_t fresh)>;

  CheckpointFolder(std::string name, std::size_t files_max, ChunkStore& chunks, MakeRoom make_room);

  // Returns a new whole state, if one is finished. The checkpoint folder is `name` below `run_folder`.
  // If the folder is a copy, `restless_in_original` may name a file whose changes keep it from being renewed.
  std::optional<WholeState> look(const std::string& run_folder, const std::string& restless_in_original = {});
  // Packs the folder after the run has ended, or says why it is not whole. Returns soon once `cancelled` is set.
  Result<WholeState> pack(const std::string& run_folder, const std::atomic<bool>* cancelled = nullptr);
  // Ends a look() that is under way, and all later ones.
  void stop_looking() { stopped_ = true; }
  // False if the job saves so often that each of the last ten calls of look() found the folder changed.
  bool comes_to_rest() const { return restless_looks_ < looks_until_told; }
  // What has kept the last ten calls of look() from returning a state; empty if they only found nothing new.
  Reason obstacle();
  // What the looks have shown. Paths are relative to the run's folder.
  bool is_log(const std::string& path);
  bool was_rewritten(const std::string& path);

 private:
  static constexpr int looks_until_told = 10;
  using Listing = FolderListing;
  struct Found {
    Fd folder;
    std::uint32_t mode = 0;  // of the folder itself
    WalkedTree tree;
    Listing listing;
  };
  struct PackedFile {
    FileFacts facts;
    std::vector<ContentHash> chunks;
  };
  class Sink;

  Result<Found> find(const std::string& run_folder) const;
  bool only_logs_grew(const Listing& before, const Listing& after) const;
  bool is_at_rest(const Listing::value_type& was, const Listing::value_type& is) const;
  std::string within(const std::string& path) const { return path.substr(std::min(path.size(), name_.size() + 1)); }
  Result<WholeState> pack_found_files(const std::string& run_folder, Found found, ChunkSink& sink);
  Error why_not_whole(const Refused& first) const;
  Manifest take_unchanged(const Listing& listing, WalkedTree& tree);
  Result<WholeState> finish(Manifest files, std::uint32_t mode, const Listing& listing, ChunkSink& sink) const;

  const std::string name_;
  const std::size_t files_max_;
  ChunkStore& chunks_;
  const MakeRoom make_room_;
  std::atomic<bool> stopped_{false};
  std::atomic<int> restless_looks_{0};
  std::mutex mutex_;  // guards the members below
  Listing seen_;      // the listing at the last look()
  FileHistory history_;
  std::string restless_in_original_;  // as the last look() was told
  Reason refusal_;                    // why the last attempt to pack failed
  int refused_looks_ = 0;
  Listing tried_;                             // the listing at the last attempt to pack
  std::map<std::string, PackedFile> packed_;  // files that were read, by their paths in this folder
};

}  // namespace hansa::staging
