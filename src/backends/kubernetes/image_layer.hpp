// One layer of an image, as a stream: what it holds, and the same layer with its files open to a pod's user.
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
  std::function<std::string(std::size_t bytes)> read;  // of a tar archive; fewer only at its end
  std::function<bool(std::string_view)> write;
  std::function<void(const LayerEntry&)> on_entry;  // as it came
};

// Gives each entry to `owner`, readable by all and without set-id bits. All other bytes stay, so images that shared a
// layer still do. False when it is no tar archive, or `write` refuses.
bool open_layer(const LayerStreams& streams, std::uint32_t owner);

}  // namespace hansa::kubernetes
