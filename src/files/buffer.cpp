#include "src/files/buffer.hpp"

namespace hansa::staging {

void resize_to_fill(std::string& buffer, std::size_t size) {
  constexpr std::size_t head_bytes_max = 128;
  if (size > buffer.capacity()) buffer.reserve(size + head_bytes_max);
  buffer.resize_and_overwrite(size, [size](char*, std::size_t) { return size; });
}

}  // namespace hansa::staging
