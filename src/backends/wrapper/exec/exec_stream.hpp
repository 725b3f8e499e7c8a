// ExecStream: an exec's end of its stream. Each direction holds a piece or two, and reads on only when those have left.
#pragma once

#include <functional>

#include "src/os/fd.hpp"
#include "src/streams/frames/frames.hpp"

namespace hansa {

// A command or a port. Its descriptors do not block, and each is reset at its end.
struct ExecTarget {
  Fd input, output, error;
  Fd wake;                                         // ends a wait
  std::function<void(streams::Frame)> on_control;  // `end` comes once all data before it is written
};

class ExecStream {
 public:
  explicit ExecStream(int connection) : connection_(connection) {}

  std::optional<streams::StreamRequest> read_request();
  void send(streams::FrameKind kind, std::string_view payload = {}) { unsent_ += frame_of(kind, payload); }
  // Waits, and moves what can be moved. False when the user is gone.
  bool move(ExecTarget& target);
  // False if there was nothing.
  bool read_output(Fd& source, streams::FrameKind kind);
  bool was_output_reset() const { return was_output_reset_; }

  // These end the process.
  [[noreturn]] void exit(int code);
  [[noreturn]] void fail(ReasonId why, std::string_view detail = {});
  [[noreturn]] void fail_at(const char* step);  // with errno

 private:
  bool receive();
  bool flush();
  void deliver(ExecTarget& target);
  [[noreturn]] void linger(int exit_code);

  int connection_;
  std::string received_, input_, unsent_;
  bool input_ends_ = false;
  bool was_output_reset_ = false;
};

}  // namespace hansa
