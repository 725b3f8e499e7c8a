// ChunkOwner: a user, job or site that can have a claim to a chunk (see chunk_owners.hpp).
#pragma once

#include <optional>
#include <string_view>

#include "hansa/types/ids.hpp"
#include "src/files/chunk.hpp"

namespace hansa::staging {

struct ChunkOwner {
  enum class Kind : char { user = 'u', job = 'j', site = 's' };  // part of file names

  Kind kind = Kind::user;
  ContentHash id;
  std::optional<ContentHash> group{};  // users of one group share disk space, but not their claims

  static ChunkOwner user(std::string_view identity) { return {Kind::user, chunk_hash(identity)}; }
  static ChunkOwner job(const JobId& number) { return {Kind::job, chunk_hash(file_name(number))}; }
  static ChunkOwner site(const SiteName& name) { return {Kind::site, chunk_hash(name.value)}; }

  ChunkOwner share_holder() const { return {kind, group.value_or(id)}; }
  // A separate owner under which checkpoints are counted, because the chunk store's size limit does not apply to them.
  ChunkOwner for_checkpoints() const { return {Kind::job, group.value_or(id)}; }
  auto operator<=>(const ChunkOwner&) const = default;
};

struct Uploader {
  ChunkOwner user;
  bool is_operator = false;
  // Set for a run that lacks its user's rights. It can claim only its inputs and uploads, within the user's share.
  std::optional<JobId> job{};

  ChunkOwner owner() const { return job ? ChunkOwner::job(*job) : user; }
};

}  // namespace hansa::staging
