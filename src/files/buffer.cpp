// Compiled as C++23, for resize_and_overwrite.
#include "src/files/buffer.hpp"

namespace hansa::staging {

void resize_to_fill(std::string& buffer, std::size_t size) {
  constexpr std::size_t head_bytes_max = 128;
  if (size > buffer.capacity()) buffer.reserve(size + head_bytes_max);
#ifdef __cpp_lib_string_resize_and_overwrite
  buffer.resize_and_overwrite(size, [size](char*, std::size_t) { return size; });
#else
  buffer.resize(size);
#endif
}

}  // namespace hansa::staging
