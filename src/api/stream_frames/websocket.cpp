#include "src/api/stream_frames/websocket.hpp"

#include <cstdlib>
#include <cstring>

namespace hansa::streams {
namespace {

constexpr unsigned top_bit = 0x80, short_size_max = 125, size_in_2_bytes = 126, size_in_8_bytes = 127;

void apply_mask(const char* key, char* bytes, std::size_t size) {
  std::uint32_t half = 0;
  std::memcpy(&half, key, sizeof half);
  const auto mask = std::uint64_t{half} << 32 | half;
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof word <= size; at += sizeof word) {
    std::memcpy(&word, bytes + at, sizeof word);
    word ^= mask;
    std::memcpy(bytes + at, &word, sizeof word);
  }
  for (; at < size; ++at) bytes[at] = static_cast<char>(bytes[at] ^ key[at % 4]);
}

std::string message_in_parts(Sender sender, Opcode opcode, std::string_view first, std::string_view rest) {
  const auto size = first.size() + rest.size();
  const auto code = size <= short_size_max ? size : size <= UINT16_MAX ? size_in_2_bytes : size_in_8_bytes;
  const bool is_masked = sender == Sender::client;
  std::string out;
  append_number(out, top_bit | static_cast<unsigned>(opcode), 1);
  append_number(out, (is_masked ? top_bit : 0) | code, 1);
  if (size > short_size_max) append_number(out, size, code == size_in_2_bytes ? 2 : 8);
  if (is_masked) append_number(out, ::arc4random(), 4);
  const auto head = out.size();
  out.append(first).append(rest);
  if (is_masked) apply_mask(&out[head - 4], &out[head], size);
  return out;
}

}  // namespace

std::string websocket_message(Sender sender, Opcode opcode, std::string_view payload) {
  return message_in_parts(sender, opcode, {}, payload);
}

std::string websocket_message(Sender sender, Frame frame) {
  return message_in_parts(sender, Opcode::binary, std::string(1, static_cast<char>(frame.kind)), frame.payload);
}

bool WebSocketReader::allows(Opcode opcode, bool is_final, std::uint64_t size) const {
  if (opcode >= Opcode::close && opcode <= Opcode::pong) return is_final && size <= short_size_max;
  return opcode == (has_begun_ ? Opcode::continuation : Opcode::binary) &&
         size <= 1 + payload_bytes_max - begun_.size() && (!is_final || begun_.size() + size > 0);
}

std::optional<WebSocketReader::Message> WebSocketReader::next_fragment(bool& is_final) {
  const auto rest = std::string_view(bytes_).substr(taken_);
  if (is_broken_ || rest.size() < 2) return std::nullopt;
  const auto first = number_in(rest.substr(0, 1)), second = number_in(rest.substr(1, 1)), code = second % top_bit;
  const bool is_masked = second >= top_bit;
  const std::size_t size_bytes = code == size_in_8_bytes ? 8 : code == size_in_2_bytes ? 2 : 0;
  const auto head = 2 + size_bytes + (is_masked ? 4 : 0);
  if (rest.size() < head) return std::nullopt;
  const auto size = size_bytes == 0 ? code : number_in(rest.substr(2, size_bytes));
  const auto opcode = static_cast<Opcode>(first % top_bit);  // a reserved bit that is set makes the opcode unknown
  is_final = first >= top_bit;
  is_broken_ = is_masked != (sender_ == Sender::client) || !allows(opcode, is_final, size);
  if (is_broken_ || rest.size() - head < size) return std::nullopt;
  Message fragment{opcode, std::string(rest.substr(head, size))};
  if (is_masked) apply_mask(&rest[head - 4], fragment.payload.data(), size);
  taken_ += head + size;
  return fragment;
}

std::optional<WebSocketReader::Message> WebSocketReader::next() {
  bool is_final = false;
  while (auto fragment = next_fragment(is_final)) {
    if (is_final && fragment->opcode != Opcode::continuation) return fragment;
    begun_ += fragment->payload;
    has_begun_ = !is_final;
    if (is_final) return Message{Opcode::binary, std::exchange(begun_, {})};
  }
  return std::nullopt;
}

}  // namespace hansa::streams
