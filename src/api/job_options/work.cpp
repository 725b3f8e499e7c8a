#include "src/api/job_options/work.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "hansa/types/old_sentences.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/scripts.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t script_bytes_max = 2u << 20;

// Reads a little past the size limit, so that the caller can detect a script that is too large even in a pipe.
std::string read_text(std::istream& in) {
  std::string text;
  char bytes[16'384];
  while (text.size() <= script_bytes_max && (in.read(bytes, sizeof bytes), in.gcount() > 0)) {
    text.append(bytes, static_cast<std::size_t>(in.gcount()));
  }
  return text;
}

}  // namespace

Result<Work> script_of_text(std::string text, Work work) {
  text = text_of_file(std::move(text));
  if (text.size() > script_bytes_max)
    return usage_error({ReasonCode::script_file_too_large, {{"script", script_called(work.source)}}});
  if (!text.starts_with("#!"))
    return usage_error({ReasonCode::script_without_interpreter, {{"script", script_called(work.source)}}});
  if (text.contains("\r\n"))
    return usage_error({ReasonCode::script_has_dos_breaks, {{"script", script_called(work.source)}}});
  if (text.contains('\r') && text.find('\n') == std::string::npos)
    return usage_error({ReasonCode::script_has_mac_breaks, {{"script", script_called(work.source)}}});
  if (const auto nul = text.find('\0'); nul != std::string::npos) {
    const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(nul), '\n');
    return usage_error({ReasonCode::script_has_nul, {{"script", script_called(work.source)}, {"line", line}}});
  }
  work.script = std::move(text);
  return work;
}

Result<Work> read_script(const std::string& path, std::vector<std::string> arguments) {
  Work work{.script = "",
            .arguments = std::move(arguments),
            .default_name = std::filesystem::path(path).filename().string(),
            .source = path};
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  auto text = read_text(file);
  if (!file.is_open() || file.bad()) {
    return usage_error({ReasonCode::script_not_read, {{"path", path}, {"error", std::strerror(errno)}}});
  }
  return script_of_text(std::move(text), std::move(work));
}

Result<Work> read_standard_input(const std::string& default_name) {
  auto text = read_text(std::cin);
  if (text.empty()) return nothing_to_run();
  return script_of_text(
      std::move(text),
      {.script = "", .arguments = {}, .default_name = default_name, .source = to_text(ReasonCode::the_piped_script)});
}

Reason script_called(std::string_view source) {
  return recognised(source, scripts_messages);
}

Error nothing_to_run() {
  return usage_error(ReasonCode::script_needed);
}

Work wrapped_command(const std::string& command) {
  return {.script = "#!/bin/sh\n" + command + "\n", .arguments = {}, .default_name = "wrap"};
}

}  // namespace hansa::client
