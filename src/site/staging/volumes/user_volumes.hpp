// UserVolumes: what one user has uploaded to this site. Users share no chunks, so a hash reveals nothing about others.
//
//   chunks/HASH     every chunk, synced
//   VOLUME/HASH     a hard link for each chunk of a volume: the file system counts the references
//   VOLUME/about    written last: the volume is whole
//   VOLUME/key      the bucket's access key, for a linked data set
//   drafts/         the files of data sets that are being uploaded
//
// The space of chunks and volumes is counted once, and then kept as a total. Only a refusal or damage counts it again.
//
// Threading: any thread; every method may wait for the disk.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/folder_upload.hpp"
#include "hansa/types/volume.hpp"
#include "src/files/chunk.hpp"
#include "src/files/pack.hpp"
#include "src/files/volumes/volume_link.hpp"
#include "src/site/staging/volumes/options.hpp"
#include "src/site/staging/volumes/stored_chunk.hpp"

namespace hansa::staging {

using NeededVolumes = std::function<std::set<ContentHash>()>;

class UserVolumes {
 public:
  using OnWhole = std::function<void(UserVolumes& store, const ContentHash& volume)>;

  UserVolumes(const VolumeOptions& options, std::string folder, NeededVolumes needed, OnWhole on_whole)
      : options_(options), folder_(std::move(folder)), needed_(std::move(needed)), on_whole_(std::move(on_whole)) {}

  std::vector<ContentHash> missing(std::vector<ContentHash> hashes) const;
  Status put(const ContentHash& hash, std::string_view zstd);
  Status check_quota(std::uint64_t bytes) const { return bytes > options_.quota_bytes ? over_quota() : success(); }
  // Checks the volume's list and keeps all that it names. `not_found`: a chunk was not uploaded.
  Result<Volume> commit(const ContentHash& hash);
  // Also marks the volume as used now, which delays its expiry.
  Result<Volume> find(const ContentHash& hash);
  bool has(const ContentHash& volume) const;
  bool has_chunk(const ContentHash& volume, const ContentHash& hash) const;

  // A damaged chunk is removed, so that the next upload brings it again.
  Result<StoredChunk> read(const ContentHash& volume, const ContentHash& hash) const;

  // Makes a linked data set from `list`, a committed volume. The new key replaces that of all links to the same place.
  Result<Volume> link(const ContentHash& list, const BucketAccess& access);
  std::optional<VolumeLink> link_of(const ContentHash& volume) const;
  Result<std::string> key_of(const ContentHash& volume) const;

  // A piece at offset 0 begins the file anew.
  Status write_draft(const std::string& name, const std::string& path, std::uint64_t offset, std::string_view bytes);
  std::string draft_folder(const std::string& name) const { return folder_ + "/drafts/" + name + ".d"; }
  void drop_draft(const std::string& name);

  // The caller must have validated the names in `upload`.
  Result<std::uint64_t> write_piece(const UploadName& upload, const FilePiece& piece);
  std::string selection_folder(const UploadName& upload) const {
    return upload_folder(upload.dataset) + "/" + upload.selection + ".d";
  }
  std::map<std::string, std::uint64_t> unfinished_uploads() const;
  void drop_upload(const std::string& dataset);
  // Deletes the upload's files, and remembers for a day which volume they became.
  void close_upload(const UploadName& upload, const ContentHash& volume);
  Result<ContentHash> volume_of(const UploadName& upload) const;

  // Lets the volume be deleted as soon as nothing needs it, without waiting for the retention time.
  void release(const ContentHash& volume);
  void collect_garbage();
  std::uint64_t used_bytes();

 private:
  std::string chunks_folder() const { return folder_ + "/chunks"; }
  std::string chunk_path(const ContentHash& hash) const { return chunks_folder() + "/" + to_hex(hash); }
  std::string folder_of(const ContentHash& volume) const { return folder_ + "/" + to_hex(volume); }
  std::string upload_folder(const std::string& dataset) const { return folder_ + "/drafts/" + dataset + ".u"; }
  std::string receipt_path(const UploadName& upload) const {
    return folder_ + "/drafts/" + upload.dataset + "@" + upload.selection + ".done";
  }
  Status select_file(const UploadName& upload, const FilePiece& piece, const std::string& file) const;
  Status link_chunk(const ContentHash& volume, const ContentHash& hash) const;
  Result<Volume> link_chunks(const ContentHash& hash) const;
  Result<std::string> link_and_read(const ContentHash& volume, const ContentHash& hash) const;
  Status write_about(const Volume& volume);
  Status write_key(const ContentHash& volume, const BucketAccess& access) const;
  Error over_quota() const;
  Status reserve(std::uint64_t bytes, bool is_draft);
  void count();
  // Add a chunk or a volume's folder to the total after a change, and take it out before one.
  void count_in(const std::string& path);
  void count_out(const std::string& path);
  void drop_unused(Duration unused_for);
  void drop_if_loose(const std::string& chunk);
  void drop_loose_chunks();

  const VolumeOptions& options_;
  const std::string folder_;
  const NeededVolumes needed_;
  const OnWhole on_whole_;
  std::mutex mutex_;
  mutable std::atomic<bool> are_chunks_counted_ = false;
  bool are_drafts_counted_ = false;
  std::uint64_t chunk_bytes_ = 0;  // with the volumes' folders
  std::uint64_t draft_bytes_ = 0;
  bool may_have_loose_chunks_ = true;
};

// Stores packed chunks in a user's store. An error from `on_chunk` aborts the packing.
class UserVolumesSink final : public ChunkSink {
 public:
  using OnChunk = std::function<Status(std::uint64_t bytes)>;
  UserVolumesSink(UserVolumes& store, OnChunk on_chunk) : store_(store), on_chunk_(std::move(on_chunk)) {}
  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (auto wanted = on_chunk_ ? on_chunk_(bytes.size()) : success(); !wanted) return wanted;
    return store_.missing({hash}).empty() ? success() : store_.put(hash, seal_chunk(bytes));
  }
  Status expect(std::uint64_t bytes) override { return store_.check_quota(bytes); }

 private:
  UserVolumes& store_;
  const OnChunk on_chunk_;
};

Error volume_gone(const ContentHash& volume);

}  // namespace hansa::staging
