// JobStream: one stream into a job, over a connection of its own to the daemon. Calls block.
#pragma once

#include <functional>

#include "src/api/stream_frames/sent_frames.hpp"
#include "src/api/stream_frames/websocket.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

class JobStream {
 public:
  // Gets each frame from the job except the first and the last. Returning false ends the stream, as SIGPIPE would.
  using Sink = std::function<bool(streams::Frame)>;

  explicit JobStream(const DaemonAddress& address) : address_(address) {}

  // Returns once the command runs, or the port is connected.
  Status open(const std::string& job, const streams::StreamRequest& request);
  // Reattaches to a command that has outlived its broken stream, and continues where the stream broke.
  Status resume(const std::string& job, const std::string& lasting_name);
  // Whether the job's side keeps the command running when the stream breaks. Hosts of older releases don't.
  bool is_lasting() const { return is_lasting_; }
  // How many bytes of output were lost in all breaks together.
  std::uint64_t lost_bytes() const { return lost_bytes_; }
  // Relays data until the stream ends, and returns the exit code. `input` and `signals` (a signalfd) may be -1.
  Result<int> carry(int input, int signals, const Sink& sink);

 private:
  Result<streams::Frame> receive();
  Result<int> receive_all(const Sink& sink);
  void send_all(int input, int signals);
  bool send(streams::FrameKind kind, std::string_view payload = {});
  bool send_bytes(std::string_view bytes) const;

  DaemonAddress address_;
  std::optional<Daemon> daemon_;
  int socket_ = -1;
  streams::WebSocketReader messages_{streams::Sender::server};
  streams::WebSocketReader::Message last_;

  bool is_lasting_ = false;
  bool has_input_ended_ = false;
  streams::SentFrames sent_{64U << 20U};
  streams::StreamOffsets offsets_;  // the input that the job had got at the last opening, and the output received
  std::uint64_t lost_bytes_ = 0;
};

streams::TerminalSize size_of_terminal();
// Writes all bytes, even to a non-blocking descriptor such as rsync passes.
bool write_patiently(int descriptor, std::string_view bytes);

}  // namespace hansa::client
