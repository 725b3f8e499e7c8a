#include "src/api/json/json_run_files.hpp"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "hansa/types/hex.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::gateway {
namespace {

using nlohmann::json;

constexpr std::string_view kind_names[] = {"file", "folder", "link", "other"};

Error unreadable() {
  return internal_error(ReasonCode::answer_unreadable);
}

std::string octal(std::uint32_t mode) {
  char text[16];
  std::snprintf(text, sizeof text, "%04o", mode);
  return text;
}

nlohmann::ordered_json file_json(const RunFile& file, bool is_input) {
  nlohmann::ordered_json item{{"path", escape_path(file.path)},
                              {"kind", kind_names[static_cast<std::size_t>(file.kind)]},
                              {"mode", octal(file.mode)}};
  if (file.kind == RunFileKind::file) item["size_bytes"] = file.size_bytes;
  if (file.kind == RunFileKind::link) item["target"] = escape_path(file.target);
  item["modified_ns"] = file.modified_ns;
  item["changed_ns"] = file.changed_ns;
  item["is_input"] = is_input;
  return item;
}

}  // namespace

std::string escape_path(std::string_view path) {
  std::string text;
  while (!path.empty()) {
    const auto plain = path.substr(0, std::min(utf8_length(path), path.find('%')));
    text += plain;
    path.remove_prefix(plain.size());
    if (path.empty()) break;
    const auto byte = static_cast<unsigned char>(path.front());
    constexpr char digits[] = "0123456789ABCDEF";
    text += {'%', digits[byte >> 4], digits[byte & 15]};
    path.remove_prefix(1);
  }
  return text;
}

std::optional<std::string> unescape_path(std::string_view text) {
  std::string path;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      path += text[i];
      continue;
    }
    const int high = i + 2 < text.size() ? hex_digit(text[i + 1]) : -1;
    const int low = i + 2 < text.size() ? hex_digit(text[i + 2]) : -1;
    if (high < 0 || low < 0) return std::nullopt;
    path += static_cast<char>(high * 16 + low);
    i += 2;
  }
  return path;
}

nlohmann::ordered_json run_files_json(const RunFilesAnswer& answer) {
  auto files = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < answer.page.files.size(); ++i) {
    files.push_back(file_json(answer.page.files[i], i < answer.is_input.size() && answer.is_input[i]));
  }
  nlohmann::ordered_json next;
  if (!answer.page.next.empty()) next = escape_path(answer.page.next);
  return {{"files", std::move(files)},
          {"problems", answer.page.problems},
          {"next", std::move(next)},
          {"stdout_path", answer.stdout_path},
          {"stderr_path", answer.stderr_path}};
}

std::string slices_text(const FileSlices& slices) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& facts : slices.facts) {
    nlohmann::ordered_json item{{"size_bytes", facts.size},
                                {"file_bytes", facts.file_bytes},
                                {"inode", facts.inode},
                                {"changed_ns", facts.changed_ns}};
    item["error"] = facts.error.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(facts.error);
    list.push_back(std::move(item));
  }
  return to_text({{"slices", std::move(list)}}) + '\n' + slices.bytes;
}

Result<FileSlices> read_slices_text(std::string_view text) {
  const auto end = text.find('\n');
  if (end == std::string_view::npos) return unreadable();
  try {
    FileSlices slices;
    std::uint64_t size = 0;
    const auto head = json::parse(text.substr(0, end));
    for (const auto& item : head.at("slices")) {
      const auto& error = item.at("error");
      slices.facts.push_back({.size = item.at("size_bytes").get<std::uint32_t>(),
                              .file_bytes = item.at("file_bytes").get<std::uint64_t>(),
                              .inode = item.at("inode").get<std::uint64_t>(),
                              .changed_ns = item.at("changed_ns").get<std::int64_t>(),
                              .error = error.is_string() ? error.get<std::string>() : ""});
      size += slices.facts.back().size;
    }
    slices.bytes = text.substr(end + 1);
    if (slices.bytes.size() != size) return unreadable();
    return slices;
  } catch (const json::exception&) {
    return unreadable();
  }
}

}  // namespace hansa::gateway
