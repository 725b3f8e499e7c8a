#include "src/backends/kubernetes/cluster/yaml_json.hpp"

#include <fcntl.h>
#include <yaml.h>

#include <array>
#include <charconv>
#include <cstring>
#include <map>

#include "hansa/types/letter_case.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::kubernetes {
namespace {

Json typed_scalar(const std::string& word) {
  if (is_yaml_true(word)) return true;
  if (const auto lower = in_lower_case(word); lower == "false" || lower == "no" || lower == "off") return false;
  const bool is_octal = word.size() > 1 && word.front() == '0';  // as in "defaultMode: 0440"
  std::int64_t whole = 0;
  const auto read = std::from_chars(word.data(), word.data() + word.size(), whole, is_octal ? 8 : 10);
  if (read.ec == std::errc() && read.ptr == word.data() + word.size()) return whole;
  if (word.find_first_not_of("0123456789.-") != std::string::npos) return word;
  auto real = Json::parse(word, nullptr, false);
  return real.is_number() ? real : Json(word);
}

// A hint for the error: tabs, no-break spaces and ideographic spaces look like indentation, but YAML rejects them.
std::string wrong_indentation(std::string_view text) {
  for (int line = 1; !text.empty(); ++line) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    if (text.starts_with('\t') || text.starts_with("\xC2\xA0") || text.starts_with("\xE3\x80\x80"))
      return "; line " + std::to_string(line) + " is indented with a tab or a special space: use plain spaces";
    const auto end = text.find('\n');
    text.remove_prefix(end == text.npos ? text.size() : end + 1);
  }
  return {};
}

class YamlReader {
 public:
  YamlReader(std::string_view text, Scalars scalars) : scalars_(scalars) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  }
  YamlReader(const YamlReader&) = delete;
  ~YamlReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  Result<Json> read() {
    Json document;
    while (next_until(YAML_STREAM_END_EVENT)) {
      if (event_.type != YAML_DOCUMENT_START_EVENT || !next_until(YAML_STREAM_END_EVENT)) continue;
      auto another = value(0);
      if (!document.is_null() && !another.is_null()) fail("a second document ends here; only one is allowed");
      if (document.is_null()) document = std::move(another);
    }
    if (!problem_.empty()) return usage_error(problem_);
    return document;
  }

 private:
  static constexpr int depth_max = 64;
  struct Anchor {
    Json value;
    std::int64_t work = 0;
    int depth = 0;  // an upper bound on the value's nesting
  };

  static std::string text_of(const yaml_char_t* text) {
    return text != nullptr ? reinterpret_cast<const char*>(text) : "";
  }

  void fail(const std::string& what) {
    if (problem_.empty()) problem_ = "line " + std::to_string(event_.start_mark.line + 1) + ": " + what;
  }

  bool next_until(yaml_event_type_t end) {
    if (!problem_.empty()) return false;
    yaml_event_delete(&event_);
    if (yaml_parser_parse(&parser_, &event_) != 0) return event_.type != end;
    const std::string what = parser_.problem != nullptr ? parser_.problem : "out of memory";
    problem_ = parser_.error == YAML_READER_ERROR
                   ? "byte " + std::to_string(parser_.problem_offset) + ": " + what + "; save the file as UTF-8"
                   : "line " + std::to_string(parser_.problem_mark.line + 1) + ": " + what;
    return false;
  }

  bool may_add(std::int64_t work, int depth) {
    work_ += work;
    deepest_ = std::max(deepest_, depth);
    if (depth > depth_max) fail("it has more than 64 levels");
    if (work_ > static_cast<std::int64_t>(4 * operator_file_bytes_max)) fail("it is too large with its aliases");
    return problem_.empty();
  }

  Json value(int depth) {
    if (!may_add(32, depth)) return {};
    if (event_.type == YAML_ALIAS_EVENT) return aliased(depth);
    const bool is_scalar = event_.type == YAML_SCALAR_EVENT, is_list = event_.type == YAML_SEQUENCE_START_EVENT;
    const auto& data = event_.data;
    const auto anchor = text_of(is_scalar ? data.scalar.anchor
                                : is_list ? data.sequence_start.anchor
                                          : data.mapping_start.anchor);
    const auto work_before = work_;
    auto read = is_scalar ? scalar() : is_list ? list(depth) : mapping(depth);
    const auto work = work_ - work_before;
    if (!anchor.empty() && may_add(work, depth)) anchors_[anchor] = {read, work, deepest_ - depth};
    return read;
  }

  Json aliased(int depth) {
    const auto found = anchors_.find(text_of(event_.data.alias.anchor));
    if (found == anchors_.end()) return fail("an alias has no anchor"), Json();
    return may_add(found->second.work, depth + found->second.depth) ? found->second.value : Json();
  }

  std::string scalar_text() {
    work_ += static_cast<std::int64_t>(event_.data.scalar.length);
    return {reinterpret_cast<const char*>(event_.data.scalar.value), event_.data.scalar.length};
  }

  Json scalar() {
    const auto word = scalar_text();
    if (event_.data.scalar.plain_implicit == 0) return word;
    if (word.empty() || word == "~" || in_lower_case(word) == "null") return {};
    return scalars_ == Scalars::typed ? typed_scalar(word) : Json(word);
  }

  Json list(int depth) {
    auto items = Json::array();
    while (next_until(YAML_SEQUENCE_END_EVENT)) items.push_back(value(depth + 1));
    return items;
  }

  Json mapping(int depth) {
    Json::object_t fields;
    while (next_until(YAML_MAPPING_END_EVENT)) {
      if (event_.type != YAML_SCALAR_EVENT) return fail("a key must be a word"), Json();
      const auto key = scalar_text();
      if (key.starts_with("\xC2\xA0") || key.starts_with("\xE3\x80\x80")) fail("a key begins with a special space");
      if (fields.contains(key)) fail("the key '" + key + "' comes twice");
      if (next_until(YAML_MAPPING_END_EVENT)) fields[key] = value(depth + 1);
    }
    if (const auto merge = fields.extract("<<")) {
      for (const auto& other : merge.mapped().is_array() ? merge.mapped() : Json::array({merge.mapped()}))
        fields.insert(object_at(other, {}).begin(), object_at(other, {}).end());
    }
    return fields;
  }

  Scalars scalars_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, Anchor> anchors_;
  std::int64_t work_ = 0;  // roughly the bytes built so far; limited, as aliases can repeat a node without end
  int deepest_ = 0;
  std::string problem_;
};

}  // namespace

Result<std::string> read_operator_file(const std::string& path) {
  const auto failed = [&] {
    const int error = errno;
    return Error{error == ENOENT ? ErrorKind::not_found : ErrorKind::usage,
                 "can't read " + path + ": " + std::strerror(error)};
  };
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) return failed();
  std::string bytes;
  std::array<char, 16'384> piece{};
  while (bytes.size() <= operator_file_bytes_max) {
    const auto count = ::read(file.get(), piece.data(), piece.size());
    if (count == 0) return bytes;
    if (count < 0) return failed();
    bytes.append(piece.data(), static_cast<std::size_t>(count));
  }
  return usage_error(path + " is larger than 4 MiB");
}

Result<Json> parse_yaml(std::string_view text, Scalars scalars) {
  if (text.empty()) return Json();
  auto read = YamlReader(text, scalars).read();
  if (read) return read;
  return usage_error(read.error().text + wrong_indentation(text));
}

bool is_yaml_true(std::string_view word) {
  const auto lower = in_lower_case(word);
  return lower == "true" || lower == "yes" || lower == "on";
}

}  // namespace hansa::kubernetes
