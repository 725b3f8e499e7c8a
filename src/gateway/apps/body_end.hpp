// BodyEnd: finds where the body of an HTTP message ends, in bytes that pass by. It keeps none of them.
#pragma once

#include <cstdint>
#include <string_view>

namespace hansa::gateway {

class BodyEnd {
 public:
  // For a body that has no length and no chunks, and so ends when its connection closes.
  BodyEnd() = default;
  static BodyEnd after(std::uint64_t bytes) { return {bytes == 0 ? Part::end : Part::counted, bytes}; }
  static BodyEnd after_chunks() { return {Part::size, 0}; }

  // How many of these next bytes belong to the body.
  std::size_t take(std::string_view bytes);
  bool is_reached() const { return part_ == Part::end; }
  // Whether a reader can tell a whole body from a cut one.
  bool is_marked() const { return part_ != Part::unmarked; }

 private:
  enum class Part : std::uint8_t { unmarked, counted, size, size_line, chunk, chunk_line, trailers, trailer, end };

  BodyEnd(Part part, std::uint64_t left) : part_(part), left_(left) {}
  void take_framing(char byte);

  Part part_ = Part::unmarked;
  std::uint64_t left_ = 0;  // of the body or of the chunk
};

}  // namespace hansa::gateway
