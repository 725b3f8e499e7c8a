// Streams one layer of an image: lists its entries, and rewrites them so that a pod's user can read them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace hansa::kubernetes {

struct LayerEntry {
  std::string path;  // "/root/miniconda3"
  bool is_folder = false;
  std::uint64_t mode = 0;
  std::uint64_t owner = 0;
};

struct LayerStreams {
  std::function<std::string(std::size_t bytes)> read;  // reads the tar archive; returns fewer bytes only at its end
  std::function<bool(std::string_view)> write;
  std::function<void(const LayerEntry&)> on_entry;  // gets each entry with its original mode and owner
};

// Gives each entry to `owner`, readable by all and without set-id bits. All other bytes stay, so images that shared a
// layer still do. Returns false if the layer is not a tar archive, or if `write` fails.
bool make_layer_readable(const LayerStreams& streams, std::uint32_t owner);

}  // namespace hansa::kubernetes
