#include "src/base/log/log.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <cstdio>

#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

constexpr std::size_t kept_apart_max = 1024;

bool is_plain(char c) {
  return static_cast<unsigned char>(c) > ' ' && c != '"' && c != '=' && c != '\\' && c != 0x7f;
}

void append_escaped(std::string& out, char c) {
  constexpr std::string_view digits = "0123456789abcdef";
  const auto byte = static_cast<unsigned char>(c);
  if (c == '"' || c == '\\') {
    out += '\\';
    out += c;
  } else if (c == '\n') {
    out += "\\n";
  } else if (byte < ' ' || byte == 0x7f) {
    out += "\\x";
    out += digits[byte >> 4];
    out += digits[byte & 15];
  } else {
    out += c;
  }
}

// Characters of several bytes that a terminal obeys or that hide others: controls of the second set, line separators,
// and changes of the writing direction. The code of the one that begins `text`, and 0 when none does.
unsigned hidden_character(std::string_view text) {
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0u; };
  if (byte(0) == 0xc2 && byte(1) >= 0x80 && byte(1) < 0xa0) return byte(1);
  if (byte(0) != 0xe2 || (byte(1) != 0x80 && byte(1) != 0x81)) return 0;
  const auto code = 0x2000u + ((byte(1) & 0x3fu) << 6) + (byte(2) & 0x3fu);
  return (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069) ? code : 0;
}

bool is_one_line(std::string_view line) {
  if (!is_utf8(line)) return false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const auto byte = static_cast<unsigned char>(line[i]);
    if (byte < ' ' || byte == 0x7f || (byte >= 0xc2 && hidden_character(line.substr(i)) != 0)) return false;
  }
  return true;
}

constexpr std::string_view json_begin = "\"event\":";

// Every line of the process passes here, and may hold what a peer, a user or a batch system sent.
class LineFormatter final : public spdlog::formatter {
 public:
  void format(const spdlog::details::log_msg& message, spdlog::memory_buf_t& into) override {
    const std::string_view line(message.payload.data(), message.payload.size());
    auto& pattern = line.starts_with(json_begin) ? json_ : text_;
    if (is_one_line(line)) return pattern.format(message, into);
    const auto clean = as_one_line(line);
    auto cleaned = message;
    cleaned.payload = clean;
    pattern.format(cleaned, into);
    message.color_range_start = cleaned.color_range_start;
    message.color_range_end = cleaned.color_range_end;
  }
  std::unique_ptr<spdlog::formatter> clone() const override { return std::make_unique<LineFormatter>(); }

 private:
  spdlog::pattern_formatter text_{"%Y-%m-%dT%H:%M:%S.%eZ %^%l%$ %v", spdlog::pattern_time_type::utc};
  spdlog::pattern_formatter json_{R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l",%v})",
                                  spdlog::pattern_time_type::utc};
};

void append_value(std::string& out, std::string_view value) {
  if (!value.empty() && std::all_of(value.begin(), value.end(), is_plain)) {
    out += value;
    return;
  }
  out += '"';
  for (const char c : value) append_escaped(out, c);
  out += '"';
}

void append_field(std::string& out, std::string_view name, std::string_view value) {
  if (!out.empty()) out += ' ';
  out += name;
  out += '=';
  append_value(out, value);
}

void append_json_text(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : shown_as_utf8(text)) {
    const auto byte = static_cast<unsigned char>(c);
    char code[16];
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (byte < ' ' || byte == 0x7f) {
      std::snprintf(code, sizeof code, "\\u%04x", static_cast<unsigned>(byte));
      out += code;
    } else {
      out += c;
    }
  }
  out += '"';
}

void append_json_field(std::string& out, std::string_view name, std::string_view value) {
  if (!out.empty()) out += ',';
  append_json_text(out, name);
  out += ':';
  append_json_text(out, value);
}

std::atomic<LogStyle> chosen_style{LogStyle::text};

std::string styled_line(std::string_view event, LogFields fields) {
  return chosen_style == LogStyle::json ? json_log_line(event, fields) : log_line(event, fields);
}

spdlog::level::level_enum level_of(LogSeverity severity) {
  switch (severity) {
    case LogSeverity::debug:
      return spdlog::level::debug;
    case LogSeverity::info:
      return spdlog::level::info;
    case LogSeverity::warn:
      return spdlog::level::warn;
    case LogSeverity::error:
      return spdlog::level::err;
    case LogSeverity::critical:
      return spdlog::level::critical;
  }
  return spdlog::level::err;
}

void write_line(LogSeverity severity, const std::string& line) {
  spdlog::default_logger_raw()->log(level_of(severity), spdlog::string_view_t(line));
}

}  // namespace

void set_up_log(std::string_view level) {
  auto logger = spdlog::get("hansa");
  if (!logger) logger = spdlog::stderr_color_mt("hansa");
  logger->set_formatter(std::make_unique<LineFormatter>());
  logger->flush_on(spdlog::level::warn);
  spdlog::set_default_logger(logger);
  set_log_level(level);
}

void set_log_level(std::string_view level) {
  spdlog::set_level(spdlog::level::from_str(std::string(level)));
}

void set_log_style(LogStyle wanted) {
  chosen_style = wanted;
}

std::string as_one_line(std::string_view text) {
  std::string line;
  const auto shown = shown_as_utf8(text);
  for (std::size_t i = 0; i < shown.size(); ++i) {
    const auto byte = static_cast<unsigned char>(shown[i]);
    const auto hidden = byte >= 0xc2 ? hidden_character(std::string_view(shown).substr(i)) : 0;
    if (hidden != 0) {
      char code[16];
      std::snprintf(code, sizeof code, "\\u%04x", hidden);
      line += code;
      i += hidden < 0x100 ? 1 : 2;
    } else {
      byte < ' ' || byte == 0x7f ? append_escaped(line, shown[i]) : line.push_back(shown[i]);
    }
  }
  return line;
}

std::string log_line(std::string_view event, LogFields fields) {
  std::string line;
  append_field(line, "event", event);
  for (const auto& [name, value] : fields) append_field(line, name, value);
  return line;
}

std::string json_log_line(std::string_view event, LogFields fields) {
  std::string line;
  append_json_field(line, "event", event);
  for (const auto& [name, value] : fields) append_json_field(line, name, value);
  return line;
}

void log_event(LogSeverity severity, std::string_view event, LogFields fields) {
  if (spdlog::should_log(level_of(severity))) write_line(severity, styled_line(event, fields));
}

RateLimitedLog::RateLimitedLog(unsigned lines_per_minute_max)
    : RateLimitedLog(lines_per_minute_max, write_line, Clock::now) {}

RateLimitedLog::RateLimitedLog(unsigned lines_per_minute_max, Write write, std::function<Clock::time_point()> now)
    : lines_per_minute_max_(lines_per_minute_max), write_(std::move(write)), now_(std::move(now)) {}

void RateLimitedLog::log(LogSeverity severity, std::string_view event, std::string_view about, LogFields fields) {
  const std::int64_t left_out = admit(event, about);
  if (left_out < 0) return;
  std::string line = styled_line(event, fields);
  const auto append = line.starts_with(json_begin) ? append_json_field : append_field;
  if (left_out > 0) append(line, "left_out", std::to_string(left_out));
  write_(severity, line);
}

std::int64_t RateLimitedLog::admit(std::string_view event, std::string_view about) {
  const auto now = now_();
  const std::scoped_lock lock(mutex_);
  std::string key = std::string(event) + '\n' + std::string(about);
  if (minutes_.size() >= kept_apart_max && !minutes_.contains(key)) key = event;
  auto& minute = minutes_.try_emplace(key, Minute{.began = now}).first->second;
  if (now - minute.began >= std::chrono::minutes(1)) {
    minute.began = now;
    minute.written = 0;
  }
  if (minute.written >= lines_per_minute_max_) {
    ++minute.left_out;
    return -1;
  }
  ++minute.written;
  return static_cast<std::int64_t>(std::exchange(minute.left_out, 0));
}

}  // namespace hansa
