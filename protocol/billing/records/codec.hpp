// Billing's values as bytes, in the format of protocol/wire/codec.hpp. codec.cpp lists the types.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::billing {

template <class T>
std::string to_bytes(const T& value);

// Decodes a value under the size limits of a frame.
template <class T>
Result<T> from_bytes(std::string_view bytes);

}  // namespace hansa::billing
