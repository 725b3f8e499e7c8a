// ExecStream: an exec's end of its stream. Each direction buffers a piece or two, and reads more once those are sent.
// A lasting stream also keeps its latest output, and waits for its client when the connection breaks.
// One that stays waits without end, and never holds its command up for an absent client.
#pragma once

#include <functional>

#include "src/api/stream_frames/frames.hpp"
#include "src/api/stream_frames/sent_frames.hpp"
#include "src/base/os/fd.hpp"
#include "src/node/shim/exec/exec_resumption.hpp"

namespace hansa {

// A command or a port. Its descriptors do not block, and each is reset at its end.
struct ExecTarget {
  Fd input, output, error;
  Fd wake;                                         // move() also returns when this becomes readable
  std::function<void(streams::Frame)> on_control;  // `end` comes once all data before it is written
};

class ExecStream {
 public:
  explicit ExecStream(int connection) : connection_(connection) {}

  std::optional<streams::StreamRequest> read_request();
  // Returns only if the request's command is to be started. Otherwise the exec that runs it gets the connection.
  void begin_or_resume(const streams::StreamRequest& request, const std::string& tmp_folder);
  void say_opened(std::uint64_t output_offset = 0);
  void send(streams::FrameKind kind, std::string_view payload = {});
  // Waits, and moves what can be moved. False when the user is gone.
  bool move(ExecTarget& target);
  // Reads one piece of output and queues it for sending. Returns false if there was nothing to read.
  bool read_output(Fd& source, streams::FrameKind kind);
  bool was_output_reset() const { return was_output_reset_; }

  // These three send a last frame, and end the process.
  [[noreturn]] void exit(int code);
  [[noreturn]] void fail(ReasonId why, std::string_view detail = {});
  [[noreturn]] void fail_at(const char* step);  // with errno

 private:
  bool receive();
  bool flush();
  void deliver(ExecTarget& target);
  bool await_client();
  bool is_client_overdue() const;
  bool is_client_stuck() const;
  void take_client_back();
  [[noreturn]] void linger(int exit_code);

  int connection_;  // -1 during a break
  std::string received_, input_, unsent_;
  bool input_ends_ = false;
  bool was_output_reset_ = false;

  ExecResumption resumption_;
  Fd later_connection_;
  streams::SentFrames sent_{12U << 20U};  // more than the sites and their sockets usually have in flight
  std::uint64_t input_offset_ = 0;
  std::chrono::steady_clock::time_point broke_at_;
  std::chrono::steady_clock::time_point taken_at_;  // when the client last took output, or had taken all
  bool stays_ = false;
};

}  // namespace hansa
