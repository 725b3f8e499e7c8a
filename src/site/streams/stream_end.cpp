#include "src/site/streams/stream_end.hpp"

#include <sys/socket.h>

#include <algorithm>

namespace hansa::streams {

static std::size_t size_of_whole_frames(std::string_view bytes) {
  auto rest = bytes;
  while (take_frame(rest)) continue;
  return bytes.size() - rest.size();
}

void StreamEnd::attach(Fd socket, EndMark mark) {
  socket_ = std::move(socket);
  plain_end_ = std::move(mark);
}

std::string StreamEnd::read() {
  char piece[frame_head_bytes + piece_bytes];
  const auto count = ::recv(socket(), piece, sizeof piece, MSG_DONTWAIT);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return {};
  is_read_out_ = count <= 0;
  if (is_read_out_) return plain_end_ ? frame_of(FrameKind::end) : "";
  const std::string_view bytes(piece, static_cast<std::size_t>(count));
  if (plain_end_) return frame_of(FrameKind::data, bytes);
  const auto whole = size_of_whole_frames(incomplete_.append(bytes));
  auto frames = std::exchange(incomplete_, incomplete_.substr(whole));
  frames.resize(whole);
  is_read_out_ = begins_oversized(incomplete_);
  return frames;
}

bool StreamEnd::take_credit(std::uint64_t offset, Time now) {
  constexpr std::uint64_t period_ms = 100;
  if (offset < credited_ || offset > sent_) return false;
  credited_ = offset;
  const auto passed_ms = static_cast<std::uint64_t>((now - period_.first) / std::chrono::milliseconds(1));
  if (passed_ms < period_ms) return true;
  window_ = std::clamp((credited_ - period_.second) * period_ms / passed_ms, window_min, window_max);
  period_ = {now, credited_};
  return true;
}

bool StreamEnd::receive(std::uint64_t offset, std::string_view frames) {
  if (offset != received_ || received_ - told_ >= window_max || size_of_whole_frames(frames) != frames.size())
    return false;
  received_ += cost_of(frames);
  add(frames);
  return true;
}

void StreamEnd::add(std::string_view frames) {
  auto& piece = unwritten_.emplace_back(Piece{plain_end_ ? "" : std::string(frames), received_});
  while (const auto frame = plain_end_ ? take_frame(frames) : std::nullopt) {
    if (frame->kind == FrameKind::data) piece.bytes += frame->payload;
    if (frame->kind == FrameKind::end) piece.shuts_down = true;
  }
}

void StreamEnd::write() {
  for (; socket_.valid() && has_unwritten(); unwritten_.pop_front()) {
    auto& piece = unwritten_.front();
    const auto count = ::send(socket(), piece.bytes.data(), piece.bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (count >= 0 && !piece.bytes.erase(0, static_cast<std::size_t>(count)).empty()) return;
    if (piece.shuts_down) {
      *plain_end_ = true;
      ::shutdown(socket(), SHUT_WR);
    }
    written_ = piece.offset_after;
  }
}

std::optional<std::uint64_t> StreamEnd::credit_due() {
  if (written_ - told_ < window_min / 4) return std::nullopt;
  return told_ = written_;
}

}  // namespace hansa::streams
