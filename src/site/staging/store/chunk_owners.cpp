#include "src/site/staging/store/chunk_owners.hpp"

#include <algorithm>
#include <set>

namespace hansa::staging {
namespace {

// A claim's file name is the chunk's hash, the letter of the owner's kind, the owner's id, and its group if any.
std::optional<std::pair<ContentHash, ChunkOwner>> parse_claim(std::string_view name) {
  constexpr std::size_t digits = 64;
  const bool has_group = name.size() == 3 * digits + 1;
  if (!has_group && name.size() != 2 * digits + 1) return std::nullopt;
  const auto hash = parse_hash(name.substr(0, digits));
  const auto id = parse_hash(name.substr(digits + 1, digits));
  const auto last = parse_hash(name.substr(name.size() - digits));
  if (!hash || !id || !last) return std::nullopt;
  ChunkOwner owner{static_cast<ChunkOwner::Kind>(name[digits]), *id};
  if (has_group) owner.group = *last;
  return std::pair(*hash, owner);
}

}  // namespace

ChunkOwners::ChunkOwners(std::string folder, ChunkStore& chunks, Disk& disk)
    : folder_(std::move(folder)), chunks_(chunks), disk_(disk) {
  for (const auto& file : disk_.files_in(folder_)) {
    const auto key = parse_claim(file.name);
    if (const auto bytes = key ? chunks_.stored_bytes(key->first) : 0; bytes > 0) {
      charge(*key, bytes);
    } else {
      disk_.remove(folder_ + '/' + file.name);
    }
  }
}

std::string ChunkOwners::path_of(const Key& key) const {
  const auto& [kind, id, group] = key.second;
  return folder_ + '/' + to_hex(key.first) + static_cast<char>(kind) + to_hex(id) + (group ? to_hex(*group) : "");
}

// Asks the store only about claimed chunks: asking extends a chunk's life, and its timing could reveal the chunk.
ChunkOwners::Hashes ChunkOwners::missing(const ChunkOwner& owner, const Hashes& hashes) {
  std::set<ContentHash> absent;
  const auto until = end_of_grace();
  for (const auto& hash : hashes) {
    const std::lock_guard lock(mutex_);
    const auto claim = claims_.find({hash, owner});
    if (claim != claims_.end()) claim->second.promised_until = until;
    const bool counts = claim != claims_.end() || chunks_.options().present_for_all;
    if (!counts || !chunks_.has(hash)) absent.insert(hash);
  }
  return {absent.begin(), absent.end()};
}

void ChunkOwners::note_sent(const ChunkOwner& owner, const ContentHash& hash, std::uint64_t bytes) {
  const Key key{hash, owner};
  if (charge(key, bytes)) (void)disk_.write(path_of(key), "");  // if this fails, the claim ends at the next restart
}

// Counts the chunk against the owner's share, as at least one disk block. Returns true the first time.
bool ChunkOwners::charge(const Key& key, std::uint64_t bytes) {
  constexpr std::uint64_t block_bytes = 4096;
  const std::lock_guard lock(mutex_);
  auto& claim = claims_[key];
  const std::uint64_t before = claim.bytes_sent;
  claim.bytes_sent = static_cast<std::uint32_t>(std::max({bytes, block_bytes, before}));
  claim.promised_until = end_of_grace();
  bytes_sent_[key.second.share_holder()] += claim.bytes_sent - before;
  return before == 0;
}

void ChunkOwners::grant(const ChunkOwner& owner, const Hashes& hashes) {
  const auto until = end_of_grace();
  const std::lock_guard lock(mutex_);
  for (const auto& hash : hashes) claims_[{hash, owner}].promised_until = until;
}

void ChunkOwners::hold(const ChunkOwner& owner, const Hashes& hashes) {
  const std::lock_guard lock(mutex_);
  for (const auto& hash : hashes) {
    auto& claim = claims_[{hash, owner}];
    ++claim.holds;
    claim.promised_until = {};
  }
}

void ChunkOwners::release(const ChunkOwner& owner, const Hashes& hashes) {
  const std::lock_guard lock(mutex_);
  for (const auto& hash : hashes) {
    const auto claim = claims_.find({hash, owner});
    if (claim != claims_.end() && claim->second.holds > 0 && --claim->second.holds == 0) drop_if_expired(claim);
  }
}

std::uint64_t ChunkOwners::bytes_sent_by(const ChunkOwner& owner) const {
  const std::lock_guard lock(mutex_);
  const auto found = bytes_sent_.find(owner.share_holder());
  return found == bytes_sent_.end() ? 0 : found->second;
}

void ChunkOwners::drop_expired() {
  const std::lock_guard lock(mutex_);
  for (auto claim = claims_.begin(); claim != claims_.end();) claim = drop_if_expired(claim);
}

// The caller holds the mutex. Returns the next claim.
ChunkOwners::Claims::iterator ChunkOwners::drop_if_expired(Claims::iterator claim) {
  const auto& [hash, owner] = claim->first;
  const auto& [holds, bytes_sent, promised_until] = claim->second;
  const bool lasts = owner.kind == ChunkOwner::Kind::site ? chunks_.stored_bytes(hash) > 0
                                                          : holds > 0 || chunks_.options().clock() < promised_until;
  if (lasts) return std::next(claim);
  if (bytes_sent > 0) {
    disk_.remove(path_of(claim->first));
    if ((bytes_sent_[owner.share_holder()] -= bytes_sent) == 0) bytes_sent_.erase(owner.share_holder());
  }
  return claims_.erase(claim);
}

}  // namespace hansa::staging
