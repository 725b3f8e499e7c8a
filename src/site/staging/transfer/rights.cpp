#include "src/site/staging/transfer/rights.hpp"

#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {

std::optional<ChunkPlace> Rights::readable_place(const SiteName& asker, const ChunkGet& get) {
  const bool concerned =
      get.side == BundleSide::inputs ? directory_.is_host(asker, get.run) : directory_.is_origin(asker, get.run);
  if (!concerned) return std::nullopt;
  return recent_.find({get.run, get.side}, get.hash, [&] { return look_up(get); });
}

void Rights::forget(const RunKey& run) {
  for (const auto side : {BundleSide::inputs, BundleSide::outputs}) recent_.forget({run, side});
}

std::optional<ChunkIndex> Rights::look_up(const ChunkGet& get) {
  if (get.side == BundleSide::inputs) {
    const auto payload = directory_.payload_of(get.run.job);
    if (!payload) return std::nullopt;
    const auto decoded = decode<JobPayload>(**payload);
    if (!decoded.ok()) return std::nullopt;
    if (list_in(decoded->inputs) == nullptr) return ChunkIndex(decoded->inputs);
    return ChunkIndex(decoded->inputs, collected_.held(checkpoint_copy_holder(get.run.job)));
  }
  std::vector<ContentHash> others;
  for (const auto& holder : checkpoint_state_holders(get.run)) {
    const auto held = collected_.held(holder);
    others.insert(others.end(), held.begin(), held.end());
  }
  const auto encoded = collected_.get_encoded(collected_holder(get.run));
  const auto outputs = encoded.ok() ? decode_long_manifest(*encoded) : Result<Manifest>(encoded.error());
  if (!outputs.ok()) return others.empty() ? std::nullopt : std::optional(ChunkIndex({}, others));
  others.push_back(chunk_hash(*encoded));
  return ChunkIndex(*outputs, others);
}

}  // namespace hansa::staging
