#include "src/node/shim/exec/exec_stream.hpp"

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
  if (connection_ < 0) return true;
  const auto count =
      unsent_.empty() ? 0 : ::send(connection_, unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (count > 0) unsent_.erase(0, static_cast<std::size_t>(count));
  if (count >= 0) taken_at_ = std::chrono::steady_clock::now();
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

// If the socket for resuming can't be made, the command still runs, but ends when the connection breaks.
void ExecStream::begin_or_resume(const streams::StreamRequest& request, const std::string& tmp_folder) {
  if (request.lasting_name.empty() && !request.resumes_at) return;
  resumption_ = ExecResumption(tmp_folder, request.lasting_name);
  stays_ = request.stays;
  if (stays_) sent_ = streams::SentFrames(1U << 20U);
  if (!request.resumes_at && (resumption_.listen() || errno != EADDRINUSE)) return;
  if (resumption_.pass_on(connection_, request.resumes_at.value_or(0))) ::_exit(0);
  if (!std::exchange(stays_, false) || request.resumes_at) fail(ReasonCode::stream_command_gone);
  resumption_.close();
  stays_ = resumption_.listen();
}

void ExecStream::say_opened(std::uint64_t output_offset) {
  const streams::StreamOffsets offsets{input_offset_, std::max(output_offset, sent_.first_offset())};
  const auto repeated = sent_.since(output_offset);
  auto opened = resumption_.is_listening() ? offsets.to_text() : "";
  if (stays_ && resumption_.is_listening()) streams::append_number(opened, offsets.output + repeated.size(), 8);
  unsent_ = frame_of(FrameKind::opened, opened) + repeated;
}

void ExecStream::send(FrameKind kind, std::string_view payload) {
  if (unsent_.empty()) taken_at_ = std::chrono::steady_clock::now();
  if (connection_ >= 0 || !stays_) unsent_ += frame_of(kind, payload);
  if (resumption_.is_listening()) sent_.add({kind, payload});
}

// Call this when the connection has broken. Returns false if the stream is not a lasting one, and so ends.
bool ExecStream::await_client() {
  if (!resumption_.is_listening()) return false;
  resumption_.listen();  // the job may have emptied its temporary folder
  ::shutdown(std::exchange(connection_, -1), SHUT_RDWR);
  broke_at_ = std::chrono::steady_clock::now();
  if (stays_) unsent_.clear();
  return true;
}

bool ExecStream::is_client_overdue() const {
  return connection_ < 0 && !stays_ && std::chrono::steady_clock::now() - broke_at_ > streams::break_max;
}

// The connection of a sleeping laptop seems open, and takes nothing.
bool ExecStream::is_client_stuck() const {
  return stays_ && !unsent_.empty() && std::chrono::steady_clock::now() - taken_at_ > std::chrono::seconds(10);
}

// Takes the client's new connection. The old one may still seem open, since the client can notice a break first.
void ExecStream::take_client_back() {
  auto returned = resumption_.accept();
  if (!returned) return;
  if (stays_) {  // the former client must not attach again by itself, or two tabs would take turns for ever
    unsent_ += frame_of(FrameKind::failed, streams::failure_text(ReasonCode::stream_taken));
    flush();
  }
  ::shutdown(connection_, SHUT_RDWR);
  later_connection_ = std::move(returned->connection);
  connection_ = later_connection_.get();
  received_.clear();
  taken_at_ = std::chrono::steady_clock::now();
  say_opened(returned->offset);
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
    if (frame->kind != FrameKind::failed) input_offset_ += frame->size();  // a daemon sent `failed`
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

// While the command takes no input, only sending reveals that the user has left, so `alive` is sent every second.
// During a break the command may print 2 MiB more, and then blocks as it does for a slow reader.
bool ExecStream::move(ExecTarget& target) {
  constexpr std::size_t bytes_in_break_max = 2U << 20U;
  const bool is_connected = connection_ >= 0, takes_input = is_connected && input_.size() < streams::piece_bytes;
  const bool takes_output = is_connected ? unsent_.empty() : unsent_.size() < bytes_in_break_max;
  const auto events = static_cast<short>(POLLRDHUP | (takes_input ? POLLIN : 0) | (takes_output ? 0 : POLLOUT));
  pollfd waits[] = {{.fd = connection_, .events = events},
                    {.fd = takes_output ? target.output.get() : -1, .events = POLLIN},
                    {.fd = takes_output ? target.error.get() : -1, .events = POLLIN},
                    {.fd = input_.empty() ? -1 : target.input.get(), .events = POLLOUT},
                    {.fd = target.wake.get(), .events = POLLIN},
                    {.fd = resumption_.listener(), .events = POLLIN}};
  if (::poll(waits, std::size(waits), takes_input && takes_output ? -1 : 1'000) == 0 && is_connected && takes_output)
    send(FrameKind::alive);
  if (waits[5].revents != 0) return take_client_back(), true;
  if ((waits[0].revents & ~(POLLIN | POLLOUT)) != 0 || ((waits[0].revents & POLLIN) != 0 && !receive()))
    return await_client();
  if (waits[1].revents != 0) read_output(target.output, FrameKind::data);
  if (waits[2].revents != 0) read_output(target.error, FrameKind::error_data);
  if ((waits[3].revents & POLLHUP) != 0) target.input.reset();
  deliver(target);
  return ((flush() && !is_client_stuck()) || await_client()) && !is_client_overdue() &&
         !streams::begins_oversized(received_);
}

// Waits for the daemon to close first: closing with unread input could discard the last frames. A lasting stream can't
// know whether its client got those frames, so it then waits for the client as during a break.
void ExecStream::linger(int exit_code) {
  if (std::exchange(stays_, false)) {  // its name is free at once for a new command
    resumption_.close();
    if (connection_ < 0) ::_exit(exit_code);
  }
  for (; !is_client_overdue() && (flush() || await_client()); received_.clear()) {
    pollfd waits[] = {{.fd = connection_, .events = static_cast<short>(POLLIN | (unsent_.empty() ? 0 : POLLOUT))},
                      {.fd = resumption_.listener(), .events = POLLIN}};
    ::poll(waits, std::size(waits), connection_ < 0 ? 1'000 : -1);
    if (waits[1].revents != 0) {
      take_client_back();
    } else if ((waits[0].revents & ~POLLOUT) != 0 && !receive() && !await_client()) {
      break;
    }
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
