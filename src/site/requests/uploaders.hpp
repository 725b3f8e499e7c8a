// Maps callers and jobs to the owners of their chunks and volumes.
#pragma once

#include "hansa/types/api.hpp"
#include "hansa/types/platform_user.hpp"
#include "src/site/staging/store/chunk_owner.hpp"

namespace hansa {

// A token's user and a local account of the same name may be different people, so they are different owners.
inline staging::ChunkOwner chunk_owner(const std::string& user, bool is_token) {
  auto owner = staging::ChunkOwner::user((is_token ? "token " : "local ") + user);
  if (is_platform_user(user)) owner.group = staging::chunk_hash(platform_user(organisation_id_of(user)));
  return owner;
}

inline staging::ChunkOwner chunk_owner_of(const JobRequest& request) {
  return chunk_owner(request.user, request.home->by_token);
}

inline staging::Uploader uploader_of(const Caller& caller) {
  return {.user = chunk_owner(caller.user, caller.kind == UserKind::token || caller.kind == UserKind::namesake),
          .is_operator = caller.is_operator,
          .job = caller.confined_to ? std::optional(caller.job) : std::nullopt};
}

// The members of an organisation share their volumes, their data sets and one quota.
inline std::string volume_owner_name(const Caller& caller) {
  return party_of(caller.user);
}

inline ContentHash volume_owner_of(const Caller& caller) {
  const auto name = volume_owner_name(caller);
  return name == caller.user ? uploader_of(caller).user.id : chunk_owner(name, true).id;
}

inline ContentHash volume_owner_of_job(const JobRequest& request) {
  return chunk_owner(party_of(request.user), request.home->by_token || is_platform_user(request.user)).id;
}

}  // namespace hansa
