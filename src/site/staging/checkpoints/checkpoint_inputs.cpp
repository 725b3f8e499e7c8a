#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"

#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/files/chunk.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

// Enough for about 2,000 files or 30 GB. Kept small because the payload is journalled again with each new checkpoint.
constexpr std::size_t list_in_payload_max = 256u << 10;

void append(const std::vector<ManifestEntry>& entries, Manifest& to) {
  to.entries.insert(to.entries.end(), entries.begin(), entries.end());
}

}  // namespace

bool is_below(const std::string& folder, const std::string& path) {
  return path == folder || (path.starts_with(folder) && path[folder.size()] == '/');
}

Result<ManifestEntry> store_list(const Manifest& manifest, ChunkSink& sink) {
  const auto encoded = encode(manifest);
  if (encoded.size() > limits::long_manifest_bytes_max) {
    return refusal({ReasonCode::checkpoint_list_too_long, {{"count", manifest.entries.size()}}});
  }
  ManifestEntry list{.path = std::string(list_entry), .size_bytes = encoded.size()};
  for (std::string_view left(encoded); !left.empty(); left.remove_prefix(std::min(left.size(), chunk_bytes_max))) {
    const auto bytes = left.substr(0, chunk_bytes_max);
    list.chunks.push_back(chunk_hash(bytes));
    if (auto put = sink.put(list.chunks.back(), bytes); !put.ok()) return put.error();
  }
  return list;
}

Result<ManifestEntry> store_list(const Manifest& manifest, ChunkStore& chunks) {
  struct Sink final : ChunkSink {
    explicit Sink(ChunkStore& store) : chunks(store) {}
    Status put(const ContentHash& hash, std::string_view bytes) override { return chunks.put_bytes(hash, bytes); }
    ChunkStore& chunks;
  } sink(chunks);
  return store_list(manifest, sink);
}

ManifestEntry list_of(const CheckpointState& state) {
  return {.path = std::string(list_entry), .size_bytes = state.list_bytes, .chunks = state.list};
}

const ManifestEntry* list_in(const Manifest& manifest) {
  const auto list = std::find_if(manifest.entries.begin(), manifest.entries.end(),
                                 [](const ManifestEntry& entry) { return entry.path == list_entry; });
  return list == manifest.entries.end() ? nullptr : &*list;
}

Result<Manifest> read_list(const ManifestEntry& list, ChunkStore& chunks) {
  if (list.size_bytes > limits::long_manifest_bytes_max || list.chunks.size() != chunk_count(list.size_bytes)) {
    return refusal(ReasonCode::checkpoint_list_malformed);
  }
  std::string encoded;
  for (const auto& hash : list.chunks) {
    const auto bytes = chunks.read(hash);
    if (!bytes.ok()) return bytes.error();
    encoded += *bytes;
  }
  auto files = decode_long_manifest(encoded);
  if (files.ok()) unshare(*files);
  return files;
}

JobPayload as_submitted(JobPayload payload) {
  const auto state = std::exchange(payload.checkpoint, {});
  if (state.folder.empty()) return payload;
  std::erase_if(payload.inputs.entries, [&](const ManifestEntry& entry) {
    return is_below(state.folder, entry.path) || entry.path == list_entry;
  });
  append(state.replaced, payload.inputs);
  return payload;
}

Result<Manifest> state_among(const Manifest& files, const std::string& folder, ChunkStore& chunks) {
  if (const auto* list = list_in(files)) return read_list(*list, chunks);
  Manifest state;
  for (const auto& entry : files.entries) {
    if (is_below(folder, entry.path)) state.entries.push_back(entry);
  }
  return state;
}

Result<Manifest> state_in(const JobPayload& payload, ChunkStore& chunks) {
  return state_among(payload.inputs, payload.checkpoint.folder, chunks);
}

std::uint64_t bundle_bytes_of(const JobPayload& payload) {
  auto bytes = payload.checkpoint.source.bytes;
  for (const auto& entry : payload.inputs.entries) {
    if (entry.path != list_entry && !is_below(payload.checkpoint.folder, entry.path)) bytes += entry.size_bytes;
  }
  return std::max<std::uint64_t>(bytes, 1);
}

std::optional<EncodedPayload> encode_for_award(const JobPayload& payload) {
  constexpr std::size_t request_bytes_max = 64u << 10;
  auto encoded = encode(payload);
  if (encoded.size() + request_bytes_max > limits::control_frame_bytes_max || !decode<JobPayload>(encoded))
    return std::nullopt;
  return EncodedPayload(std::move(encoded));
}

JobPayload with_checkpoint(JobPayload payload, CheckpointInput state, const Manifest& files, const ManifestEntry& list,
                           const BundleLimits& limits) {
  payload = as_submitted(std::move(payload));
  auto& inputs = payload.inputs;
  const auto other =
      std::stable_partition(inputs.entries.begin(), inputs.entries.end(),
                            [&](const ManifestEntry& entry) { return !is_below(state.folder, entry.path); });
  state.replaced.assign(other, inputs.entries.end());
  inputs.entries.erase(other, inputs.entries.end());
  payload.checkpoint = std::move(state);
  if (list.size_bytes <= list_in_payload_max) {
    auto whole = inputs;
    append(files.entries, whole);
    if (check_manifest(whole, limits, BundleUse::inputs).ok()) {
      inputs = std::move(whole);
      return payload;
    }
  }
  inputs.entries.push_back(list);
  return payload;
}

}  // namespace hansa::staging
