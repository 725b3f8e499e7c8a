#include "src/clients/command/reach/job_stream.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <thread>

#include "messages/streams.hpp"
#include "src/base/os/thread_name.hpp"

namespace hansa::client {

using streams::FrameKind;

streams::TerminalSize size_of_terminal() {
  for (const int stream : {0, 1, 2}) {
    if (winsize size{}; ::ioctl(stream, TIOCGWINSZ, &size) == 0 && size.ws_row > 0) return {size.ws_row, size.ws_col};
  }
  return {};
}

bool write_patiently(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto count = ::write(descriptor, bytes.data(), bytes.size());
    if (count < 0 && errno != EAGAIN && errno != EINTR) return false;
    if (pollfd room{.fd = descriptor, .events = POLLOUT}; count < 0) ::poll(&room, 1, -1);
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

Status JobStream::open(const std::string& job, const streams::StreamRequest& request) {
  const auto text = request.to_text();
  if (!streams::StreamRequest::from_text(text)) return usage_error(ReasonCode::stream_malformed);
  const auto reply =
      daemon_.emplace(address_).ask({.target = "/v1/jobs/" + escape(job) + "/stream", .wants_websocket = true});
  if (!reply) return reply.error();
  if (reply->status != 101) return refusal(ReasonCode::stream_needs_websocket);
  socket_ = daemon_->socket();
  const timeval silence{.tv_sec = streams::websocket_silence_max.count(), .tv_usec = 0};
  ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence);
  messages_ = streams::WebSocketReader(streams::Sender::server);
  messages_.add(reply->body);
  send_bytes(websocket_message(streams::Sender::client, {FrameKind::open, text}));
  const auto first = receive();
  if (!first) return first.error();
  const auto offsets = streams::StreamOffsets::from_text(first->payload);
  if (!offsets || request.lasting_name.empty())
    return request.resumes_at ? refusal(ReasonCode::stream_broken) : success();
  // Give up if the job lacks input that is no longer buffered here, since its command would read input with a gap.
  if (offsets->input < sent_.first_offset() || offsets->output < offsets_.output)
    return refusal(ReasonCode::stream_broken);
  is_lasting_ = true;
  lost_bytes_ += offsets->output - offsets_.output;
  offsets_ = *offsets;
  return success();
}

// The command "false" is a placeholder: a host of an older release would start a shell if the request named none.
Status JobStream::resume(const std::string& job, const std::string& lasting_name) {
  return open(job, {.command = {"false"}, .lasting_name = lasting_name, .resumes_at = offsets_.output});
}

Result<streams::Frame> JobStream::receive() {
  while (!messages_.is_broken()) {
    while (auto message = messages_.next()) {
      if (message->opcode != streams::Opcode::binary) continue;
      last_ = std::move(*message);
      if (last_.frame().kind == FrameKind::failed) return streams::failure_in(last_.frame().payload);
      return last_.frame();
    }
    char piece[65'536];
    const auto count = ::recv(socket_, piece, sizeof piece, 0);
    if (count == 0 || (count < 0 && errno != EINTR)) break;
    if (count > 0) messages_.add({piece, static_cast<std::size_t>(count)});
  }
  return unreachable(ReasonCode::stream_broken);
}

Result<int> JobStream::receive_all(const Sink& sink) {
  while (true) {
    const auto frame = receive();
    if (!frame) return frame.error();
    offsets_.output += frame->size();
    if (frame->kind == FrameKind::exit) return static_cast<int>(streams::number_in(frame->payload.substr(0, 1)));
    if (!sink(*frame)) return 128 + SIGPIPE;
  }
}

bool JobStream::send_bytes(std::string_view bytes) const {
  while (!bytes.empty()) {
    const auto count = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return false;
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

bool JobStream::send(FrameKind kind, std::string_view payload) {
  if (is_lasting_) sent_.add({kind, payload});
  has_input_ended_ = has_input_ended_ || kind == FrameKind::end;
  return send_bytes(websocket_message(streams::Sender::client, {kind, payload}));
}

// Sends pongs without waiting for a ping, because the daemon's ping may be stuck behind output that nobody reads.
void JobStream::send_all(int input, int signals) {
  constexpr auto beat_ms = static_cast<int>(std::chrono::milliseconds(streams::websocket_beat).count());
  pollfd waits[] = {{.fd = socket_, .events = POLLRDHUP},
                    {.fd = has_input_ended_ ? -1 : input, .events = POLLIN},
                    {.fd = signals, .events = POLLIN}};
  const auto unheard = sent_.since(offsets_.input);
  for (std::string_view rest = unheard; const auto frame = streams::take_frame(rest);)
    send_bytes(websocket_message(streams::Sender::client, *frame));
  if (input < 0 && !has_input_ended_) send(FrameKind::end);
  while (true) {
    if (::poll(waits, 3, beat_ms) == 0) send_bytes(websocket_message(streams::Sender::client, streams::Opcode::pong));
    if (waits[0].revents != 0) return;
    if (signalfd_siginfo got{}; waits[2].revents != 0 && ::read(signals, &got, sizeof got) > 0) {
      got.ssi_signo == SIGWINCH ? send(FrameKind::resize, size_of_terminal().to_text())
                                : send(FrameKind::signal, std::string(1, static_cast<char>(got.ssi_signo)));
    }
    if (waits[1].revents == 0) continue;
    char piece[streams::piece_bytes];
    const auto count = ::read(input, piece, sizeof piece);
    if (count > 0) {
      send(FrameKind::data, {piece, static_cast<std::size_t>(count)});
    } else if (count == 0 || (errno != EAGAIN && errno != EINTR)) {
      send(FrameKind::end);
      waits[1].fd = -1;
    }
  }
}

// Standard streams are shared with other processes and must stay blocking, so each direction has a thread.
Result<int> JobStream::carry(int input, int signals, const Sink& sink) {
  const std::jthread sender(named_thread("stream sender", [&] { send_all(input, signals); }));
  auto code = receive_all(sink);
  ::shutdown(socket_, SHUT_RDWR);
  return code;
}

}  // namespace hansa::client
