// Whether a value written today keeps every field of one that an older release wrote.
//
// Structs are msgpack arrays that only ever grow at their end: each recorded element must stand where it stood, and
// more may follow. That two fields of one type changed places does not show here; the order.txt of a release holds
// their names.
#pragma once

#include <msgpack/unpack.hpp>

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace hansa::test {

inline bool keeps_fields(const msgpack::object& recorded, const msgpack::object& now) {
  if (recorded.type != now.type) return false;
  if (recorded.type == msgpack::type::ARRAY) {
    const auto& old = recorded.via.array;
    const auto& made = now.via.array;
    return old.size <= made.size && std::equal(old.ptr, old.ptr + old.size, made.ptr, keeps_fields);
  }
  // msgpack would give memcmp the null pointer of an empty text.
  if (recorded.type == msgpack::type::STR && recorded.via.str.size == 0) return now.via.str.size == 0;
  if (recorded.type == msgpack::type::BIN && recorded.via.bin.size == 0) return now.via.bin.size == 0;
  return recorded == now;
}

inline bool keeps_fields(std::string_view recorded, std::string_view now) {
  const auto old = msgpack::unpack(recorded.data(), recorded.size());
  const auto made = msgpack::unpack(now.data(), now.size());
  return keeps_fields(old.get(), made.get());
}

}  // namespace hansa::test
