#include "src/api/stream_frames/frames.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"

namespace hansa::streams {

void append_number(std::string& out, std::uint64_t number, std::size_t bytes) {
  while (bytes-- > 0) out += static_cast<char>(number >> 8 * bytes);
}

std::uint64_t number_in(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string_view take_word(std::string_view& text) {
  const auto word = text.substr(0, text.find('\0'));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

std::string frame_of(FrameKind kind, std::string_view payload) {
  std::string frame(1, static_cast<char>(kind));
  append_number(frame, payload.size(), 4);
  frame += payload;
  return frame;
}

bool begins_oversized(std::string_view bytes) {
  return bytes.size() >= frame_head_bytes && number_in(bytes.substr(1, 4)) > payload_bytes_max;
}

std::optional<Frame> take_frame(std::string_view& bytes) {
  if (bytes.size() < frame_head_bytes) return std::nullopt;
  const auto size = number_in(bytes.substr(1, 4));
  if (size > std::min(payload_bytes_max, bytes.size() - frame_head_bytes)) return std::nullopt;
  const Frame frame{static_cast<FrameKind>(bytes.front()), bytes.substr(frame_head_bytes, size)};
  bytes.remove_prefix(frame_head_bytes + size);
  return frame;
}

std::string TerminalSize::to_text() const {
  return std::to_string(rows) + "x" + std::to_string(columns);
}

std::optional<TerminalSize> TerminalSize::from_text(std::string_view text) {
  const auto read = [](std::string_view digits, std::uint16_t& into) {
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), into);
    return error == std::errc{} && end == digits.data() + digits.size();
  };
  TerminalSize size;
  const auto times = text.find('x');
  if (times == text.npos || !read(text.substr(0, times), size.rows) || !read(text.substr(times + 1), size.columns))
    return std::nullopt;
  return size;
}

std::string StreamOffsets::to_text() const {
  std::string text;
  for (const auto offset : {input, output}) append_number(text, offset, 8);
  return text;
}

std::optional<StreamOffsets> StreamOffsets::from_text(std::string_view text) {
  if (text.size() < 16) return std::nullopt;
  return StreamOffsets{number_in(text.substr(0, 8)), number_in(text.substr(8, 8))};
}

static bool is_lasting_name(std::string_view name) {
  return name.size() <= 32 && std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0; });
}

std::string StreamRequest::to_text() const {
  std::string text;
  const auto add = [&](const char* name, const std::string& value) { text += name + value + '\0'; };
  if (!port.empty()) add("port=", port);
  for (const auto& word : command) add("argument=", word);
  if (!line.empty()) add("line=", line);
  for (const auto& variable : variables) add("variable=", variable);
  if (terminal) add("terminal=", terminal->to_text());
  if (for_sshd) add("sshd=", "1");
  if (only_looks) add("look=", "1");
  if (!lasting_name.empty()) add(stays ? "stays=" : "lasting=", lasting_name);
  if (resumes_at) add("resume=", std::to_string(*resumes_at));
  return text;
}

// Unknown names are ignored, so that a later release can add fields.
std::optional<StreamRequest> StreamRequest::from_text(std::string_view text) {
  StreamRequest request;
  if (text.size() > payload_bytes_max) return std::nullopt;
  while (!text.empty()) {
    const auto word = take_word(text);
    const auto equals = word.find('=');
    if (equals == word.npos) return std::nullopt;
    const auto name = word.substr(0, equals), value = word.substr(equals + 1);
    if (name == "port") request.port = value;
    if (name == "argument") request.command.emplace_back(value);
    if (name == "line") request.line = value;
    if (name == "variable") request.variables.emplace_back(value);
    if (name == "terminal") request.terminal = TerminalSize::from_text(value);
    if (name == "sshd") request.for_sshd = true;
    if (name == "look") request.only_looks = true;
    if (name == "lasting" || name == "stays") request.lasting_name = value;
    if (name == "stays") request.stays = !value.empty();
    if (name == "resume" && std::from_chars(value.begin(), value.end(), request.resumes_at.emplace()).ec != std::errc())
      return std::nullopt;
    if (!is_lasting_name(request.lasting_name)) return std::nullopt;
    if (name == "port" && !is_port_name(value) && !is_port_number(value)) return std::nullopt;
    if (name == "terminal" && !request.terminal) return std::nullopt;
  }
  return request;
}

std::string StreamRequest::purpose() const {
  if (port.empty() && resumes_at) return "resumed command";
  return !port.empty() ? "port " + port : for_sshd ? "ssh" : terminal ? "terminal" : "command";
}

std::string failure_text(ReasonId code, std::string_view detail) {
  return std::string(to_word(code)).append(1, '\0').append(detail);
}

Error failure_in(std::string_view text) {
  const auto word = take_word(text);
  const auto known = word.starts_with("stream_") ? parse_reason_code(word) : std::nullopt;
  const auto code = known.value_or(ReasonCode::stream_broken);
  std::string detail(text.substr(0, 200));
  std::erase_if(detail, [](unsigned char c) { return c < ' ' || c > '~'; });
  Reason why{code, {{"detail", detail}}};
  if (code == ReasonCode::stream_too_many) return overloaded(std::move(why));
  const bool is_cut = code == ReasonCode::stream_broken || code == ReasonCode::stream_no_answer ||
                      code == ReasonCode::stream_node_silent;
  return is_cut ? unreachable(std::move(why)) : refusal(std::move(why));
}

}  // namespace hansa::streams
