#include "src/backends/wrapper/exec/exec_stream.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <cstring>

#include "messages/streams.hpp"

namespace hansa {

using streams::FrameKind;

bool ExecStream::receive() {
  char piece[65'536];
  const auto count = ::recv(connection_, piece, sizeof piece, 0);
  if (count > 0) received_.append(piece, static_cast<std::size_t>(count));
  return count > 0;
}

bool ExecStream::flush() {
  const auto count =
      unsent_.empty() ? 0 : ::send(connection_, unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (count > 0) unsent_.erase(0, static_cast<std::size_t>(count));
  return count >= 0 || errno == EAGAIN;
}

std::optional<streams::StreamRequest> ExecStream::read_request() {
  while (receive() && !streams::begins_oversized(received_)) {
    std::string_view rest = received_;
    const auto first = streams::take_frame(rest);
    if (!first) continue;
    auto request = first->kind == FrameKind::open ? streams::StreamRequest::from_text(first->payload) : std::nullopt;
    received_.erase(0, received_.size() - rest.size());
    return request;
  }
  return std::nullopt;
}

bool ExecStream::read_output(Fd& source, FrameKind kind) {
  char piece[streams::piece_bytes];
  const auto count = ::read(source.get(), piece, sizeof piece);
  if (count > 0) return send(kind, {piece, static_cast<std::size_t>(count)}), true;
  if (!source.valid() || (count < 0 && errno == EAGAIN)) return false;
  was_output_reset_ = count < 0 && errno == ECONNRESET;
  if (kind == FrameKind::data && !was_output_reset_) send(FrameKind::end);
  source.reset();
  return false;
}

void ExecStream::deliver(ExecTarget& target) {
  std::string_view rest = received_;
  while (const auto frame = streams::take_frame(rest)) {
    if (frame->kind == FrameKind::data) input_ += frame->payload;
    if (frame->kind == FrameKind::end) input_ends_ = true;
    if (frame->kind == FrameKind::resize || frame->kind == FrameKind::signal) target.on_control(*frame);
  }
  received_.erase(0, received_.size() - rest.size());
  const auto count = input_.empty() ? 0 : ::write(target.input.get(), input_.data(), input_.size());
  if (count > 0) input_.erase(0, static_cast<std::size_t>(count));
  if (count < 0 && errno != EAGAIN) {
    input_.clear();
    target.input.reset();
  }
  if (!input_.empty() || !std::exchange(input_ends_, false)) return;
  target.on_control({FrameKind::end, {}});
  target.input.reset();
}

// While input is stuck, the user's leaving shows only when something is sent.
bool ExecStream::move(ExecTarget& target) {
  const bool takes_input = input_.size() < streams::piece_bytes, takes_output = unsent_.empty();
  const auto events = static_cast<short>(POLLRDHUP | (takes_input ? POLLIN : 0) | (takes_output ? 0 : POLLOUT));
  pollfd waits[] = {{.fd = connection_, .events = events},
                    {.fd = takes_output ? target.output.get() : -1, .events = POLLIN},
                    {.fd = takes_output ? target.error.get() : -1, .events = POLLIN},
                    {.fd = input_.empty() ? -1 : target.input.get(), .events = POLLOUT},
                    {.fd = target.wake.get(), .events = POLLIN}};
  if (::poll(waits, std::size(waits), takes_input ? -1 : 1'000) == 0 && takes_output) send(FrameKind::alive);
  if ((waits[0].revents & ~(POLLIN | POLLOUT)) != 0 || ((waits[0].revents & POLLIN) != 0 && !receive())) return false;
  if (waits[1].revents != 0) read_output(target.output, FrameKind::data);
  if (waits[2].revents != 0) read_output(target.error, FrameKind::error_data);
  if ((waits[3].revents & POLLHUP) != 0) target.input.reset();
  deliver(target);
  return flush() && !streams::begins_oversized(received_);
}

// The daemon closes first. A close from here, with input under way, could overtake the last frames.
void ExecStream::linger(int exit_code) {
  for (; flush(); received_.clear()) {
    pollfd wait{.fd = connection_, .events = static_cast<short>(POLLIN | (unsent_.empty() ? 0 : POLLOUT))};
    if (::poll(&wait, 1, -1) > 0 && wait.revents != POLLOUT && !receive()) break;
  }
  ::_exit(exit_code);
}

void ExecStream::exit(int code) {
  send(FrameKind::exit, std::string(1, static_cast<char>(code)));
  linger(code);
}

void ExecStream::fail(ReasonId why, std::string_view detail) {
  send(FrameKind::failed, streams::failure_text(why, detail));
  linger(0);
}

void ExecStream::fail_at(const char* step) {
  const std::string error = std::strerror(errno);
  fail(ReasonCode::stream_not_entered, step + (": " + error));
}

}  // namespace hansa
