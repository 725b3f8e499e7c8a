// SentFrames: the latest frames that one end of a lasting stream has sent, to send them again after a break.
//
// An offset counts the bytes of all earlier frames, headers included.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "src/api/stream_frames/frames.hpp"

namespace hansa::streams {

class SentFrames {
 public:
  explicit SentFrames(std::size_t kept_bytes) : kept_bytes_(kept_bytes) {}

  void add(Frame frame) {
    if (pieces_.empty() || pieces_.back().size() >= piece_bytes) pieces_.emplace_back();
    pieces_.back() += frame_of(frame.kind, frame.payload);
    end_ += frame.size();
    for (; end_ - begin_ - pieces_.front().size() >= kept_bytes_; pieces_.pop_front()) begin_ += pieces_.front().size();
  }

  // Frames before this offset are forgotten.
  std::uint64_t first_offset() const { return begin_; }

  std::string since(std::uint64_t offset) const {
    std::string frames;
    auto at = begin_;
    for (const auto& piece : pieces_) {
      if (offset < at + piece.size()) frames.append(piece, offset > at ? offset - at : 0);
      at += piece.size();
    }
    return frames;
  }

 private:
  std::size_t kept_bytes_;
  std::deque<std::string> pieces_;  // each piece holds only whole frames
  std::uint64_t begin_ = 0;
  std::uint64_t end_ = 0;
};

}  // namespace hansa::streams
