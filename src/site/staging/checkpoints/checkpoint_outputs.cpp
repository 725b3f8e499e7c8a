#include "src/site/staging/checkpoints/checkpoint_outputs.hpp"

#include <algorithm>

#include "hansa/types/reason.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/shared_chunks.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"

namespace hansa::staging {
namespace {

Status list_outputs(ChunkStore& chunks, Manifest outputs, Collected& found) {
  found.manifest = std::move(outputs);
  found.bytes = found.manifest.size_bytes();
  found.hash = {};
  if (found.manifest.empty()) return success();
  const auto encoded = encode(found.manifest);
  found.hash = chunk_hash(encoded);
  return chunks.put_bytes(found.hash, encoded);
}

}  // namespace

Status add_to_outputs(const Context& context, const std::string& folder, const Manifest& state, Collected& found) {
  Manifest others{.shared_chunks = found.manifest.shared_chunks, .changes = found.manifest.changes};
  Manifest part;
  for (const auto& entry : found.manifest.entries) {
    (is_below(folder, entry.path) ? part : others).entries.push_back(entry);
  }
  auto both = others;
  both.entries.insert(both.entries.end(), state.entries.begin(), state.entries.end());
  const bool fits = !state.empty() && encode(both).size() <= chunk_bytes_max &&
                    check_manifest(both, context.options.output_limits, BundleUse::outputs).ok();
  if (fits) return list_outputs(context.chunks, std::move(both), found);
  if (part.empty()) return success();
  const auto why = quoting(ReasonCode::file_refused, "why", ReasonCode::file_in_broken_checkpoint);
  for (const auto& entry : part.entries) found.missing.add(missing_file(entry.path, why));
  return list_outputs(context.chunks, std::move(others), found);
}

Result<Manifest> state_in_outputs(ChunkStore& chunks, const std::string& folder, const ContentHash& outputs) {
  const auto encoded = chunks.read(outputs);
  if (!encoded.ok()) return encoded.error();
  auto files = decode<Manifest>(*encoded);
  if (!files.ok()) return files;
  unshare(*files);  // indexes of shared chunks would be wrong once these files are merged into the job's inputs
  std::erase_if(files->entries, [&](const ManifestEntry& entry) { return !is_below(folder, entry.path); });
  if (std::ranges::all_of(files->entries, [&](const ManifestEntry& entry) { return entry.path == folder; }))
    return Manifest{};
  return files;
}

}  // namespace hansa::staging
