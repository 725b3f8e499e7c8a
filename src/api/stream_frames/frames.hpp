// The frames that a client and a job's exec exchange, and daemons relay (docs/contributors/protocol/streams.md).
//
// On a socket, a frame is one byte for its kind, the size of its payload in 4 bytes (big-endian), and the payload.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/reason.hpp"

namespace hansa::streams {

// These numbers go over the wire, so only append new ones. A reader skips a kind that it does not know.
enum class FrameKind : std::uint8_t {
  open = 1,    // the client's first frame; holds a StreamRequest
  opened = 2,  // the exec's first frame; holds StreamOffsets if the stream is a lasting (resumable) one
  data = 3,
  error_data = 4,  // a command's standard error
  end = 5,         // no more data in this direction
  resize = 6,      // a TerminalSize
  signal = 7,      // holds the signal's number in one byte
  exit = 8,        // the last frame of a stream that completed; holds the exit code in one byte
  failed = 9,      // the last frame of a stream that failed; holds a failure_text()
  alive = 10,
};

inline constexpr std::size_t frame_head_bytes = 5;
inline constexpr std::size_t payload_bytes_max = 128u << 10;
inline constexpr std::size_t piece_bytes = 60u << 10;  // how much data is read at once

// How long a lasting stream waits for its client: a 2-minute outage, plus a minute for the sites to reconnect.
inline constexpr std::chrono::minutes break_max{3};

struct Frame {
  FrameKind kind = FrameKind::alive;
  std::string_view payload;

  std::size_t size() const { return frame_head_bytes + payload.size(); }
  bool is_last() const { return kind == FrameKind::exit || kind == FrameKind::failed; }
};

std::string frame_of(FrameKind kind, std::string_view payload = {});
// Takes one frame off the front. Returns nothing while the frame is incomplete, and always if it is oversized.
std::optional<Frame> take_frame(std::string_view& bytes);
bool begins_oversized(std::string_view bytes);

// append_number() and number_in() use big-endian byte order.
void append_number(std::string& out, std::uint64_t number, std::size_t bytes);
std::uint64_t number_in(std::string_view bytes);
// Takes the text up to the next NUL off the front, and drops the NUL.
std::string_view take_word(std::string_view& text);

struct TerminalSize {
  std::uint16_t rows = 24;
  std::uint16_t columns = 80;

  std::string to_text() const;  // "24x80"
  static std::optional<TerminalSize> from_text(std::string_view text);
  bool operator==(const TerminalSize&) const = default;
};

// The byte offsets at which the two directions of a lasting stream resume after a break (sent_frames.hpp).
struct StreamOffsets {
  std::uint64_t input = 0;
  std::uint64_t output = 0;

  std::string to_text() const;
  static std::optional<StreamOffsets> from_text(std::string_view text);
};

struct StreamRequest {
  std::string port = {};                      // a number, or a name of --port; empty: run a command instead
  std::vector<std::string> command = {};      // a program and its arguments
  std::string line = {};                      // or a line for the job's shell; with neither, that shell reads the input
  std::vector<std::string> variables = {};    // "NAME=value", added to the job's variables
  std::optional<TerminalSize> terminal = {};  // unset: use pipes instead of a terminal
  bool for_sshd = false;                      // the command is sshd, which needs an account that may log in
  bool only_looks = false;                    // only checks whether the job listens on the port
  std::string lasting_name = {};              // lets the command survive a disconnect; up to 32 letters and digits
  std::optional<std::uint64_t> resumes_at = {};  // reattaches to the command `lasting_name` instead of starting one
  bool stays = false;  // the lasting command waits for its client until the job ends, and drops its old output

  // Encodes the fields as "NAME=value" words, each ended by a NUL.
  std::string to_text() const;
  static std::optional<StreamRequest> from_text(std::string_view text);
  // Describes the stream for the audit log, without its content: "port 6006", "terminal".
  std::string purpose() const;
  bool operator==(const StreamRequest&) const = default;
};

// The payload of a `failed` frame: the name of a code in src/base/messages/streams.toml, a NUL, and `detail`.
std::string failure_text(ReasonId code, std::string_view detail = {});
// Decodes a failure_text(), and accepts any bytes. The detail is shortened, and loses its control characters.
Error failure_in(std::string_view text);

}  // namespace hansa::streams
