// Whose chunks are those of a caller, and those of a job.
#pragma once

#include "hansa/types/api.hpp"
#include "src/staging/store/chunk_owner.hpp"

namespace hansa {

// A token without the local account of its name is another person than that account's user.
inline staging::ChunkOwner chunk_owner(const std::string& user, bool is_token) {
  return staging::ChunkOwner::user((is_token ? "token " : "local ") + user);
}

inline staging::ChunkOwner chunk_owner_of(const JobRequest& request) {
  return chunk_owner(request.user, request.home->by_token);
}

inline staging::Uploader uploader_of(const Caller& caller) {
  return {.user = chunk_owner(caller.user, caller.kind == UserKind::token || caller.kind == UserKind::namesake),
          .is_operator = caller.is_operator,
          .job = caller.confined_to ? std::optional(caller.job) : std::nullopt};
}

}  // namespace hansa
