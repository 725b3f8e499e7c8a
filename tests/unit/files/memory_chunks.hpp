// Chunks in memory: a sink for what is packed and a source for what is unpacked.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "src/files/chunk.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/unpack.hpp"

namespace hansa::staging {

class MemoryChunks final : public ChunkSink, public ChunkSource {
 public:
  Status put(const ContentHash& hash, std::string_view bytes) override {
    frames_[hash] = seal_chunk(bytes);
    if (after_put) after_put();
    return success();
  }
  Result<std::string> read(const ContentHash& hash) override {
    const auto frame = frames_.find(hash);
    if (frame == frames_.end()) return not_found("no such chunk");
    return open_chunk(hash, frame->second);
  }
  std::size_t size() const { return frames_.size(); }
  void damage(const ContentHash& hash) { frames_[hash][frames_[hash].size() / 2] ^= 1; }

  std::function<void()> after_put;

 private:
  std::map<ContentHash, std::string> frames_;
};

// The manifest alone, and an error for whatever would be followed or left out.
inline Result<Manifest> pack_all(const std::string& folder, const BundleLimits& limits, ChunkSink& sink) {
  auto packed = pack_folder(folder, {.limits = limits, .strict = true}, sink);
  return packed.ok() ? Result<Manifest>(std::move(packed->manifest)) : packed.error();
}
inline Result<Manifest> pack_some(const std::string& base, const std::vector<std::string>& inputs, ChunkSink& sink) {
  auto packed = pack_inputs(base, inputs, {.strict = true}, sink);
  return packed.ok() ? Result<Manifest>(std::move(packed->manifest)) : packed.error();
}

}  // namespace hansa::staging
