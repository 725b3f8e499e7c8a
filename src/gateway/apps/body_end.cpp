#include "src/gateway/apps/body_end.hpp"

#include <algorithm>
#include <charconv>

namespace hansa::gateway {

std::size_t BodyEnd::take(std::string_view bytes) {
  if (part_ == Part::unmarked) return bytes.size();
  std::size_t taken = 0;
  while (taken < bytes.size() && part_ != Part::end) {
    if (part_ != Part::counted && part_ != Part::chunk) {
      take_framing(bytes[taken++]);
      continue;
    }
    const auto count = std::min<std::uint64_t>(left_, bytes.size() - taken);
    taken += count;
    left_ -= count;
    if (left_ == 0) part_ = part_ == Part::chunk ? Part::chunk_line : Part::end;
  }
  return taken;
}

// Malformed chunks are not refused here: the body then ends early or late, and its receiver reports the error.
void BodyEnd::take_framing(char byte) {
  if (part_ == Part::size) {
    unsigned digit = 0;
    if (std::from_chars(&byte, &byte + 1, digit, 16).ec == std::errc{}) {
      left_ = std::min(left_, UINT64_MAX / 16) * 16 + digit;
      return;
    }
    part_ = Part::size_line;
  }
  if (byte != '\n') {
    if (part_ == Part::trailers && byte != '\r') part_ = Part::trailer;
  } else if (part_ == Part::size_line) {
    part_ = left_ > 0 ? Part::chunk : Part::trailers;
  } else if (part_ == Part::chunk_line) {
    part_ = Part::size;
  } else {
    part_ = part_ == Part::trailer ? Part::trailers : Part::end;
  }
}

}  // namespace hansa::gateway
