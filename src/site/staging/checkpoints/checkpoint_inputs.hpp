// A state of a job's checkpoint folder among the job's inputs.
//
// A state of up to a few thousand files is listed in the payload itself, where every release finds it. A longer list
// would not fit into an award, so one entry, ".hansa/checkpoint", names the chunks of the encoded list. A release that
// does not know this entry refuses the inputs, since .hansa is reserved, and the job goes to another host.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/job.hpp"
#include "hansa/types/result.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/pack.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

inline constexpr std::string_view list_entry = ".hansa/checkpoint";

bool is_below(const std::string& folder, const std::string& path);

// --- Lists that may be longer than a chunk
Result<ManifestEntry> store_list(const Manifest& manifest, ChunkSink& sink);
Result<ManifestEntry> store_list(const Manifest& manifest, ChunkStore& chunks);
ManifestEntry list_of(const CheckpointState& state);
// The manifest's ".hansa/checkpoint" entry, or null.
const ManifestEntry* list_in(const Manifest& manifest);
// Fails with `not_found` while a chunk of the list is missing. The result refers to no shared chunks, because their
// indexes would point to other chunks once the files are merged into a job's inputs.
Result<Manifest> read_list(const ManifestEntry& list, ChunkStore& chunks);

// --- Inputs
// Returns the payload with `files` in place of an older state, or of the files that were submitted in that folder.
JobPayload with_checkpoint(JobPayload payload, CheckpointInput state, const Manifest& files, const ManifestEntry& list,
                           const BundleLimits& limits);
// Undoes with_checkpoint(): removes the state, and puts back the submitted files that it replaced.
JobPayload as_submitted(JobPayload payload);
// The files of the checkpoint folder among these, or those of the list that they name.
Result<Manifest> state_among(const Manifest& files, const std::string& folder, ChunkStore& chunks);
// The checkpoint's files among the payload's inputs; empty if it has no checkpoint.
Result<Manifest> state_in(const JobPayload& payload, ChunkStore& chunks);
// The value for JobRequest::bundle_bytes. It includes a state's files even if the inputs only name their list.
std::uint64_t bundle_bytes_of(const JobPayload& payload);
// Returns nullopt if the payload is too large for an award message.
std::optional<EncodedPayload> encode_for_award(const JobPayload& payload);

}  // namespace hansa::staging
