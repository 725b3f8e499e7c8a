// Which manifests this site still needs, and so which chunks may not go: one file a holder in state/bundles/ and
// state/outputs/.
//
// A holder's file is the encoded manifest; as long as it is there, the chunks that it names, and the chunk that is the
// encoded manifest itself, are held in the chunk store. Nothing of it stays in memory: a release reads the file again.
//
// Threading: every method may be called from any thread.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/site/staging/store/chunk_owners.hpp"

namespace hansa::staging {

// The chunks that hold a manifest's files, in its order. One may come several times.
std::vector<ContentHash> chunks_of(const Manifest& manifest);

class ManifestBook {
 public:
  // Holds again what its files name. A file that makes no sense is removed: it is a cache of what others know.
  static Result<std::unique_ptr<ManifestBook>> open(const std::string& folder, ChunkStore& chunks, ChunkOwners& owners,
                                                    Disk& disk = local_disk());

  // Replaces what the holder had.
  Status put(const std::string& holder, const Manifest& manifest);
  // The owner has a claim to the files of the holder, also to those put later, until the holder is dropped.
  void set_owner(const std::string& holder, const ChunkOwner& owner);
  Result<Manifest> get(const std::string& holder) const;
  // The manifest as its holder's file has it; what chunk_hash of it names.
  Result<std::string> get_encoded(const std::string& holder) const;
  // Every chunk that is held for the holder, the encoded manifest among them; empty when there is no such holder.
  std::vector<ContentHash> held(const std::string& holder) const;
  // Its file.
  std::string path_of(const std::string& holder) const;
  void drop(const std::string& holder);
  std::vector<std::string> holders() const;
  // Those of them that do not survive a power loss from now on: the disk lost them, and they have to be put again.
  std::set<std::string> sync(const std::set<std::string>& holders);

 private:
  ManifestBook(std::string folder, ChunkStore& chunks, ChunkOwners& owners, Disk& disk);
  void take_up();
  void release(const std::string& holder, const std::string& encoded);

  const std::string folder_;
  ChunkStore& chunks_;
  ChunkOwners& owners_;
  Disk& disk_;
  std::mutex mutex_;                            // changes, one at a time: nothing is released twice
  std::map<std::string, ChunkOwner> owner_of_;  // by holder
};

}  // namespace hansa::staging
