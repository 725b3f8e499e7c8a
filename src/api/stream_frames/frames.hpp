// What a client and a job's exec say to each other on a stream (docs/contributors/protocol/streams.md). Daemons pass it
// on.
//
// On a socket a frame is its kind, the size of its payload in 4 bytes with the highest first, and the payload.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/reason.hpp"

namespace hansa::streams {

// Numbers are sent: append only. A reader skips a kind that it does not know.
enum class FrameKind : std::uint8_t {
  open = 1,    // the client's first: a StreamRequest
  opened = 2,  // the exec's first; of a lasting stream, a StreamOffsets
  data = 3,
  error_data = 4,  // a command's standard error
  end = 5,         // no more data in this direction
  resize = 6,      // a TerminalSize
  signal = 7,      // its number, in one byte
  exit = 8,        // the last of a whole stream: the exit code, in one byte
  failed = 9,      // the last of any other: failure_text()
  alive = 10,
};

inline constexpr std::size_t frame_head_bytes = 5;
inline constexpr std::size_t payload_bytes_max = 128u << 10;
inline constexpr std::size_t piece_bytes = 60u << 10;  // of data, read at once

// How long a lasting stream waits for its client. Sites may need a minute to find each other after a break of two.
inline constexpr std::chrono::minutes break_max{3};

struct Frame {
  FrameKind kind = FrameKind::alive;
  std::string_view payload;

  std::size_t size() const { return frame_head_bytes + payload.size(); }
  bool is_last() const { return kind == FrameKind::exit || kind == FrameKind::failed; }
};

std::string frame_of(FrameKind kind, std::string_view payload = {});
// Takes a whole frame off the front. Nothing while it is incomplete, and for ever if it is oversized.
std::optional<Frame> take_frame(std::string_view& bytes);
bool begins_oversized(std::string_view bytes);

// Numbers have their highest byte first.
void append_number(std::string& out, std::uint64_t number, std::size_t bytes);
std::uint64_t number_in(std::string_view bytes);
// Up to the next NUL, which is dropped.
std::string_view take_word(std::string_view& text);

struct TerminalSize {
  std::uint16_t rows = 24;
  std::uint16_t columns = 80;

  std::string to_text() const;  // "24x80"
  static std::optional<TerminalSize> from_text(std::string_view text);
  bool operator==(const TerminalSize&) const = default;
};

// Where both directions of a lasting stream go on (sent_frames.hpp).
struct StreamOffsets {
  std::uint64_t input = 0;
  std::uint64_t output = 0;

  std::string to_text() const;
  static std::optional<StreamOffsets> from_text(std::string_view text);
};

struct StreamRequest {
  std::string port = {};                         // a number, or a name of --port; empty: a command
  std::vector<std::string> command = {};         // a program and its arguments; or else
  std::string line = {};                         // for the job's shell; without both, that shell reads the input
  std::vector<std::string> variables = {};       // "NAME=value", beside the job's
  std::optional<TerminalSize> terminal = {};     // nothing: pipes
  bool for_sshd = false;                         // needs an account that may log in
  bool only_looks = false;                       // whether the job listens on the port
  std::string lasting_name = {};                 // of a command that outlives a break: up to 32 letters and digits
  std::optional<std::uint64_t> resumes_at = {};  // attaches to that command, and starts none

  // Words "NAME=value", each ended by a NUL.
  std::string to_text() const;
  static std::optional<StreamRequest> from_text(std::string_view text);
  // For the audit log, without content: "port 6006", "terminal".
  std::string purpose() const;
  bool operator==(const StreamRequest&) const = default;
};

// The word of a code of src/base/messages/streams.toml, a NUL, and its value `detail`.
std::string failure_text(ReasonId code, std::string_view detail = {});
// Of any bytes. The detail is cut, and loses its control characters.
Error failure_in(std::string_view text);

}  // namespace hansa::streams
