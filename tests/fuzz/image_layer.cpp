// A layer of a user's image, which a Kubernetes site opens to the user of its pods.
#include "src/backends/kubernetes/image_layer.hpp"

#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view left = fuzz::text_of(data, size);
  std::size_t written = 0;
  const auto read = [&](std::size_t bytes) {
    std::string piece(left.substr(0, bytes));
    left.remove_prefix(piece.size());
    return piece;
  };
  const auto write = [&](std::string_view bytes) { return (written += bytes.size()) <= size; };
  const auto see = [](const kubernetes::LayerEntry& entry) {
    fuzz::promise(entry.path.starts_with('/'), "paths are absolute");
  };
  fuzz::promise(!kubernetes::make_layer_readable({read, write, see}, 65'534) || written == size,
                "an opened layer keeps its size");
  return 0;
}
