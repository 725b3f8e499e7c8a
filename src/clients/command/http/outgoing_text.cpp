#include "src/clients/command/http/outgoing_text.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/hex.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/sbatch_table.hpp"

extern char** environ;

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

// A value that is not UTF-8, and the field that it is the value of: "script", "resources/models/0".
struct BadText {
  std::string field;
  std::string text;
};

std::optional<BadText> find_bad(const Json& json, const std::string& field = "") {
  if (json.is_string()) {
    const auto& text = json.get_ref<const std::string&>();
    return is_utf8(text) ? std::nullopt : std::optional(BadText{field, text});
  }
  if (!json.is_structured()) return std::nullopt;
  for (const auto& [key, value] : json.items()) {
    const auto name = field.empty() ? key : field + "/" + key;
    if (!is_utf8(key)) return BadText{name, key};
    if (auto bad = find_bad(value, name)) return bad;
  }
  return std::nullopt;
}

// Whether `text` came from the argument `given`. It may be a part of it (a list's item), or contain it (--wrap).
bool is_of(const std::string& text, std::string_view given) {
  if (is_utf8(given)) return false;
  return text.contains(given) || given.contains(text);
}

bool takes_next_word(const std::string& word) {
  if (word.size() < 2 || word.front() != '-' || word.contains('=')) return false;
  const bool is_long = word.starts_with("--");
  const auto* option = is_long ? find_sbatch_option(std::string_view(word).substr(2)) : find_sbatch_option(word[1]);
  return is_long ? !option || option->value == SbatchValue::needed
                 : word.size() == 2 && option && option->value == SbatchValue::needed;
}

// Names a word for an error message. hansa-sbatch leaves its options among the words, so the word may be an option.
std::string name_of_word(const std::vector<std::string>& words, std::size_t index) {
  const auto& word = words[index];
  if (word.starts_with("--") && word.contains('=')) return word.substr(0, word.find('='));
  if (word.size() > 2 && word.front() == '-') return word.substr(0, 2);
  return index > 0 && takes_next_word(words[index - 1]) ? words[index - 1] : tr("the argument");
}

std::string source_of(const std::string& text, const Args* command_line) {
  if (command_line) {
    for (const auto& [name, value] : command_line->given) {
      if (is_of(text, value)) return "--" + name;
    }
    const auto& words = command_line->words;
    for (std::size_t i = 0; i < words.size(); ++i) {
      if (is_of(text, words[i])) return name_of_word(words, i);
    }
  }
  for (auto entry = environ; *entry; ++entry) {
    const std::string_view variable = *entry;
    const auto equals = std::min(variable.find('='), variable.size() - 1);
    if (variable.find(text, equals + 1) != std::string_view::npos)
      return tr("the variable {}", shown_as_utf8(variable.substr(0, equals)));
  }
  return {};
}

// Returns the line with the first invalid byte, cut to about 30 bytes on each side of that byte.
std::string shown_around(const std::string& text, std::size_t wrong) {
  constexpr std::size_t around = 30;
  const auto line = wrong == 0 ? std::string::npos : text.rfind('\n', wrong - 1);
  auto begin = line == std::string::npos ? 0 : line + 1;
  if (wrong - begin > around) begin = wrong - around;
  while (begin < wrong && (static_cast<unsigned char>(text[begin]) & 0xc0) == 0x80) ++begin;
  auto end = std::min({text.find('\n', wrong), text.size(), wrong + around});
  while (end < text.size() && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) ++end;
  return shown_as_utf8(text.substr(begin, end - begin));
}

Error not_utf8(const BadText& bad, const Args* command_line) {
  const auto wrong = utf8_length(bad.text);
  const auto shown = "'" + shown_around(bad.text, wrong) + "'";
  const auto source = source_of(bad.text, command_line);
  if (!source.empty()) return usage_error(tr("{}: {} is not UTF-8: write it in UTF-8", source, shown));
  const auto field = tr("the {}", shown_as_utf8(bad.field));
  if (!bad.text.contains('\n')) {
    return usage_error(tr("{} {} is not UTF-8: save the file that it comes from as UTF-8", field, shown));
  }
  const auto line = 1 + std::count(bad.text.begin(), bad.text.begin() + static_cast<std::ptrdiff_t>(wrong), '\n');
  return usage_error(tr("{} is not UTF-8 in line {}: {}: save the file as UTF-8", field, std::to_string(line), shown));
}

}  // namespace

Result<std::string> write_json(const Json& json, const Args* command_line) {
  try {
    return json.dump();
  } catch (const Json::type_error&) {
    if (const auto bad = find_bad(json)) return not_utf8(*bad, command_line);
    throw;
  }
}

Status check_text(const std::string& text, const Args* command_line) {
  return is_utf8(text) ? success() : Status(not_utf8({"request", text}, command_line));
}

Status check_target(const std::string& target, const Args* command_line) {
  if (!target.contains('%')) return success();
  std::string part;  // the decoded text since the last of the separators / ? & =
  for (std::size_t i = 0; i <= target.size(); ++i) {
    if (i == target.size() || std::string_view("/?&=").contains(target[i])) {
      if (auto sound = check_text(part, command_line); !sound) return sound;
      part.clear();
    } else if (target[i] == '%' && i + 2 < target.size()) {
      part += static_cast<char>(hex_digit(target[i + 1]) * 16 + hex_digit(target[i + 2]));
      i += 2;
    } else {
      part += target[i];
    }
  }
  return success();
}

}  // namespace hansa::client
