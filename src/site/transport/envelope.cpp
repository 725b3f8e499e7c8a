#include "src/site/transport/envelope.hpp"

#include <algorithm>
#include <utility>

#include "protocol/wire/limits.hpp"

namespace hansa::transport {
namespace {

constexpr std::size_t head_bytes = 1 + sizeof(Term);

template <class Number>
char* put(char* out, Number number) {
  for (std::size_t i = 0; i < sizeof number; ++i) *out++ = static_cast<char>(number >> 8 * i & 0xff);
  return out;
}

template <class Number>
Number read(std::string_view in) {
  Number number = 0;
  for (std::size_t i = sizeof number; i-- > 0;) number = number << 8 | static_cast<unsigned char>(in[i]);
  return number;
}

// Takes one length-prefixed frame off the front of `rest`.
bool take_frame(std::string_view& rest, std::size_t bytes_max, std::vector<std::string_view>& frames) {
  if (rest.size() < sizeof(std::uint32_t)) return false;
  const std::size_t length = read<std::uint32_t>(rest);
  rest.remove_prefix(sizeof(std::uint32_t));
  if (length > bytes_max || length > rest.size()) return false;
  frames.push_back(rest.substr(0, length));
  rest.remove_prefix(length);
  return true;
}

template <class... Numbers>
std::string head_with(EnvelopeKind kind, Numbers... numbers) {
  std::string message((head_bytes + ... + sizeof numbers), '\0');
  message.front() = static_cast<char>(kind);
  char* out = message.data() + head_bytes;
  ((out = put(out, numbers)), ...);
  return message;
}

std::optional<Piece> read_piece(std::string_view rest, std::size_t bytes_max) {
  if (rest.size() <= 17) return std::nullopt;
  const Piece piece{.number = read<std::uint64_t>(rest),
                    .line = static_cast<Haste>(rest[8]),
                    .size = read<std::uint32_t>(rest.substr(9)),
                    .offset = read<std::uint32_t>(rest.substr(13)),
                    .bytes = rest.substr(17)};
  const bool fits = piece.size <= head_bytes + bytes_max && piece.offset + piece.bytes.size() <= piece.size;
  return fits && piece.line <= Haste::background ? std::optional(piece) : std::nullopt;
}

}  // namespace

std::size_t frame_bytes_max(Lane lane) {
  if (lane == Lane::stream) return stream_frame_bytes_max;
  return lane == Lane::control ? limits::control_frame_bytes_max : limits::bulk_frame_bytes_max;
}

std::string make_greeting(EnvelopeKind kind, Lane lane, Run run) {
  std::string greeting{static_cast<char>(kind), static_cast<char>(envelope_version), static_cast<char>(lane)};
  greeting.resize(greeting.size() + sizeof run);
  put(greeting.data() + greeting.size() - sizeof run, run);
  return greeting;
}

std::optional<Run> read_greeting(std::string_view message, EnvelopeKind kind, Lane lane) {
  const std::string expected = make_greeting(kind, lane, 0);
  const std::size_t fixed = expected.size() - sizeof(Run);
  if (message.size() != expected.size() || message.substr(0, fixed) != std::string_view(expected).substr(0, fixed))
    return std::nullopt;
  return read<Run>(message.substr(fixed));
}

std::string pack(std::vector<std::string> frames) {
  const bool alone = frames.size() == 1;
  std::string message(head_bytes, '\0');
  message.front() = static_cast<char>(alone ? EnvelopeKind::frame : EnvelopeKind::frames);
  if (alone) return std::move(frames.front().insert(0, message));
  for (const auto& frame : frames) {
    message.resize(message.size() + sizeof(std::uint32_t));
    put(&*(message.end() - sizeof(std::uint32_t)), static_cast<std::uint32_t>(frame.size()));
    message += frame;
  }
  return message;
}

std::string pack_piece(const Piece& piece) {
  auto message =
      head_with(EnvelopeKind::piece, piece.number, static_cast<std::uint8_t>(piece.line), piece.size, piece.offset);
  message += piece.bytes;
  return message;
}

std::string pack_receipt(const Receipt& receipt) {
  return head_with(EnvelopeKind::receipt, receipt.number, receipt.at_us);
}

std::string pack_ping(Lane lane) {
  return head_with(EnvelopeKind::ping, static_cast<std::uint8_t>(lane));
}

void stamp(char* message, Term term) {
  put(message + 1, term);
}

std::optional<Unpacked> unpack(std::string_view message, Lane lane) {
  if (message.size() < head_bytes) return std::nullopt;
  const auto kind = static_cast<EnvelopeKind>(message.front());
  Unpacked unpacked{.term = read<Term>(message.substr(1)), .frames = {}};
  std::string_view rest = message.substr(head_bytes);
  const std::size_t bytes_max = frame_bytes_max(lane);
  if (kind == EnvelopeKind::frame && rest.size() <= bytes_max) {
    unpacked.frames.push_back(rest);
    return unpacked;
  }
  if (kind == EnvelopeKind::piece && lane != Lane::control)
    unpacked.piece = read_piece(rest, std::max(bytes_max, packed_bytes_max));
  if (kind == EnvelopeKind::receipt && rest.size() == 16)
    unpacked.receipt = {read<std::uint64_t>(rest), read<std::uint64_t>(rest.substr(8))};
  if (kind == EnvelopeKind::ping && rest.size() == 1) unpacked.ping = static_cast<Lane>(rest[0]);
  if (unpacked.piece || unpacked.receipt || unpacked.ping) return unpacked;
  if (kind != EnvelopeKind::frames) return std::nullopt;
  while (!rest.empty())
    if (!take_frame(rest, bytes_max, unpacked.frames)) return std::nullopt;
  return unpacked;
}

}  // namespace hansa::transport
