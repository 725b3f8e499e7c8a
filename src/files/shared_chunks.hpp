// Small files share chunks: a chunk costs a request, a file in each store and a sync, whatever its size.
//
// A shared chunk holds whole files, one after the other. It ends after a file whose hash begins with a zero byte, so
// that a changed file changes one chunk, and the others need not travel again.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "src/files/inputs/known_files.hpp"
#include "src/files/pack.hpp"

namespace hansa::staging {

// True if there are many small files, and the manifest has room to record where each lies in its shared chunk.
bool is_worth_sharing(const std::vector<ManifestEntry>& found);

void unshare(Manifest& manifest);

// Appends the entries of `further` and its shared chunks to `manifest`, and renumbers the references to those chunks.
void append_entries(const Manifest& further, Manifest& manifest);

// The bytes of a file in its shared chunk, checked against the file's own hash.
Result<std::string_view> cut_out(std::string_view shared, std::uint64_t offset, std::uint64_t size,
                                 const ContentHash& hash);

// Reads the files of one manifest into a sink.
class FilePacker final : private ChunkSink {
 public:
  FilePacker(PackedTree& tree, ChunkSink& sink, bool shares) : tree_(tree), sink_(sink), shares_(shares) {}

  // Skips the files that are `known`. A small one is opened again by `reopen` if another file of its chunk has changed.
  using Reopen = std::function<Result<Fd>(const ManifestEntry&)>;
  void skip_known_files(KnownFiles& known, Reopen reopen);
  // Whether an error came from a file that changed between the two looks at it.
  bool has_met_stale_file() const { return has_met_stale_file_; }

  // Like pack_file(). `entry` must belong to the tree's manifest, whose entries must not move until finish().
  Status pack(int file, ManifestEntry& entry, bool may_change = false);
  // Files whose shared chunk the sink refused are named in the tree's `refused`.
  Status finish();

 private:
  Status put(const ContentHash& hash, std::string_view bytes) override;
  Status pack_unless_known(int file, ManifestEntry& entry, bool may_change);
  Status read_skipped();
  Status put_shared_chunk();

  PackedTree& tree_;
  ChunkSink& sink_;
  const bool shares_;
  bool at_first_chunk_ = false;  // of the file that is being read
  std::string bytes_;            // of the shared chunk that is being filled
  std::vector<ManifestEntry*> members_;
  KnownFiles* known_ = nullptr;
  Reopen reopen_;
  std::vector<const ManifestEntry*> skipped_;  // members for which `bytes_` has only zeros
  bool has_met_stale_file_ = false;
};

}  // namespace hansa::staging
