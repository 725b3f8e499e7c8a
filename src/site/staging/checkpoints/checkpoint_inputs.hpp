// A state of a job's checkpoint folder among the job's inputs.
//
// The list of a few thousand files stands in the payload itself, where every release finds it. That of a larger state
// would not fit into an award: one entry, ".hansa/checkpoint", then names the chunks of its encoded manifest. A release
// that does not know the entry refuses such inputs, since nothing may lie in .hansa, and the job goes to another host.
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

// Whether the path is the folder or lies in it.
bool is_below(const std::string& folder, const std::string& path);

// --- Lists that may be longer than a chunk
Result<ManifestEntry> store_list(const Manifest& manifest, ChunkSink& sink);
ManifestEntry list_of(const CheckpointState& state);
// The entry that names a list; null when there is none.
const ManifestEntry* list_in(const Manifest& manifest);
// `not_found` while one of its chunks is not here. Its files share no chunks: among a job's inputs, the number of a
// shared chunk would name another chunk than the one that was fetched.
Result<Manifest> read_list(const ManifestEntry& list, ChunkStore& chunks);

// --- Inputs
// With the state in the place of an older one, or of what was submitted there.
JobPayload with_checkpoint(JobPayload payload, CheckpointInput state, const Manifest& files, const ManifestEntry& list,
                           const BundleLimits& limits);
// Without any.
JobPayload as_submitted(JobPayload payload);
// The files of the state among the inputs. Empty without one.
Result<Manifest> state_in(const JobPayload& payload, ChunkStore& chunks);
// For JobRequest::bundle_bytes. It counts the files of a state also if the inputs only name their list.
std::uint64_t bundle_bytes_of(const JobPayload& payload);
// Nothing if an award could not carry it.
std::optional<EncodedPayload> encode_for_award(const JobPayload& payload);

}  // namespace hansa::staging
