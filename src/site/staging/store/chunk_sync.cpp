// The part of ChunkStore that syncs chunks, so that they survive a power loss.
//
// Files are synced one by one and then each of their folders once: the first sync commits the file system's journal for
// the rest, so that three hundred small results a second cost a few commits and not a thousand. (One syncfs would be
// simpler, but waits for whatever the site's jobs have just written as well.)
#include <set>

#include "messages/transfers.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

bool ChunkStore::is_synced(const std::vector<ContentHash>& hashes) const {
  return unsynced(hashes).empty();
}

// Makes several attempts: a chunk may be rewritten meanwhile, and a folder's failed sync loses only its newest files.
Status ChunkStore::sync(const std::vector<ContentHash>& hashes) {
  constexpr int tries_max = 4;
  const std::lock_guard one_at_a_time(sync_mutex_);
  for (int tries = 0; tries < tries_max && !is_synced(hashes); ++tries) {
    if (auto tried = sync_files(unsynced(hashes)); !tried.ok()) return tried;
  }
  const auto absent = missing(hashes);
  if (absent.empty() && is_synced(hashes)) return success();
  if (absent.empty()) return internal_error({ReasonCode::disk_not_synced, {{"path", in_quotes(folder_)}}});
  return corrupt({ReasonCode::chunks_not_kept, {{"count", absent.size()}, {"total", hashes.size()}}});
}

std::vector<ChunkStore::Unsynced> ChunkStore::unsynced(const std::vector<ContentHash>& hashes) const {
  std::vector<Unsynced> chunks;
  const std::lock_guard lock(mutex_);
  for (const auto& hash : hashes) {
    const auto found = entries_.find(hash);
    if (found == entries_.end() || found->second.bytes == 0 || found->second.synced) continue;
    chunks.push_back({hash, found->second.version});
  }
  return chunks;
}

// Discards the chunks that the disk has lost. Fails only if a sync could not be attempted.
Status ChunkStore::sync_files(const std::vector<Unsynced>& chunks) {
  std::set<std::string> folders, synced_folders;
  if (chunks.size() > 1) {
    for (const auto& chunk : chunks) disk_.start_sync(path_of(chunk.hash));
  }
  for (const auto& chunk : chunks) {
    const auto path = path_of(chunk.hash);
    const auto synced = chunk.version == 0 ? sync_older(chunk.hash) : disk_.sync(path);
    if (synced.ok()) {
      folders.insert(parent_of(path));
    } else if (is_lost(synced.error())) {
      discard(chunk.hash);
    } else {
      return synced;
    }
  }
  for (const auto& folder : folders) {
    const auto synced = disk_.sync(folder);
    if (!synced.ok() && !is_lost(synced.error())) return synced;
    if (synced.ok()) synced_folders.insert(folder);
  }
  const auto named = disk_.sync(folder_);  // makes the subfolders' names durable
  if (!named.ok()) return is_lost(named.error()) ? success() : named;
  for (const auto& chunk : chunks) {
    if (synced_folders.contains(parent_of(path_of(chunk.hash)))) mark_synced(chunk);
  }
  return success();
}

// Syncs a chunk from before this start. Checks its hash first, because a power loss since then may have torn it.
Status ChunkStore::sync_older(const ContentHash& hash) {
  const auto frame = read_frame(hash);
  return frame.ok() ? disk_.sync(path_of(hash)) : Status(frame.error());
}

void ChunkStore::mark_synced(const Unsynced& chunk) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(chunk.hash);
  if (found == entries_.end() || found->second.bytes == 0 || found->second.version != chunk.version) return;
  found->second.synced = true;
  disk_.mark_synced(path_of(chunk.hash));
}

}  // namespace hansa::staging
