// SharedInputs: gives a run its inputs from a layer in the site's cache, which is laid out once for all runs of a
// party.
//
// A guest with a disk of its own gets the layer beneath an overlay. A task of an array gets a copy otherwise. The
// chunks stay the source of both, so a run whose layer can't be made is laid out from them as any other.
//
// Threading: one worker at a time.
#pragma once

#include <optional>
#include <string>

#include "src/files/unpack.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/inputs/input_split.hpp"
#include "src/site/staging/volumes/volume_cache.hpp"

namespace hansa::staging {

class SharedInputs {
 public:
  // Returns nullopt if a layer would save nothing. `options` are those for laying the inputs out without a layer.
  static std::optional<SharedInputs> plan(const Context& context, const FetchInputs& command, const JobPayload& payload,
                                          const Manifest& inputs, const UnpackOptions& options);

  // All three may wait for another run that is making the layer.
  // If the cache has the layer for an overlay, keeps it for the run, and returns the inputs that still need chunks.
  std::optional<Manifest> own_inputs_if_cached() const;
  // Returns true if the work folder is ready for an overlay: it has the run's own inputs, and a LayerRecord beside it.
  bool lay_out_for_overlay(const std::string& work_folder, ChunkSource& source) const;
  // Opens the layer, for UnpackOptions::copies_from. The result is invalid if there is none.
  Fd open_for_copy(ChunkSource& source) const;

 private:
  SharedInputs(const Context& context, const FetchInputs& command, InputSplit split, const UnpackOptions& options);

  Result<CachedLayer> layer(ChunkSource& source) const;

  const Context* context_;
  InputSplit split_;
  UnpackOptions options_;
  LayerWish wish_;
};

// After a run on a layer: those of `sent` that must be compared with its work folder. Returns nullopt for other runs.
std::optional<Manifest> inputs_listed_beside(const std::string& work_folder, const Manifest& sent);

}  // namespace hansa::staging
