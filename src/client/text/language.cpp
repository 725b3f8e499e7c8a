#include "src/client/text/language.hpp"

#include <unistd.h>

#include <cstdlib>
#include <optional>
#include <vector>

#include "src/client/text/json_read.hpp"

namespace hansa::client {
namespace {

Language spoken = Language::en;

// The longest first, so that the most exact pattern is found first.
constexpr std::pair<std::string_view, std::string_view> catalogue[] = {
#include "chinese.inc"
};

// What stands for each {} of the pattern.
std::optional<std::vector<std::string_view>> fillings(std::string_view pattern, std::string_view text) {
  std::vector<std::string_view> found;
  for (bool is_first = true;; is_first = false) {
    const auto literal = pattern.substr(0, pattern.find("{}"));
    const bool is_last = literal.size() == pattern.size();
    const auto at = is_last ? text.rfind(literal) : text.find(literal);
    if (at == std::string_view::npos || (is_first && at != 0)) return std::nullopt;
    if (!is_first) found.push_back(text.substr(0, at));
    text.remove_prefix(at + literal.size());
    if (is_last) return text.empty() ? std::optional(found) : std::nullopt;
    pattern.remove_prefix(literal.size() + 2);
  }
}

std::string translate_message(std::string_view text, int depth) {
  // A single word in a message is a name that somebody gave.
  if (depth > 4 || (depth > 0 && text.find(' ') == std::string_view::npos)) return std::string(text);
  for (const auto& [english, other] : catalogue) {
    const auto parts = fillings(english, text);
    if (!parts) continue;
    std::string result;
    for (std::size_t i = 0; i < other.size(); ++i) {
      if (other[i] != '{') {
        result += other[i];
        continue;
      }
      result += translate_message(parts->at(other[i + 1] - '1'), depth + 1);
      i += 2;
    }
    return result;
  }
  const auto colon = text.find(": ");  // behind a file, a line or an option
  if (colon == std::string_view::npos) return std::string(text);
  return std::string(text.substr(0, colon + 2)) + translate_message(text.substr(colon + 2), depth + 1);
}

// Its names refer into `object`. Empty for a code of a later release.
Reason reason_in(const nlohmann::json& object, const std::string& prefix) {
  Reason reason;
  const auto values = object.find(prefix + "values");
  if (values == object.end() || !values->is_object()) return reason;
  const auto word = text_of(object, (prefix + "code").c_str());
  for (std::size_t i = 0; i < reason_count; ++i) {
    if (to_word(static_cast<ReasonCode>(i)) == word) reason.code = static_cast<ReasonCode>(i);
  }
  for (const auto& [name, value] : values->get_ref<const nlohmann::json::object_t&>()) {
    if (value.is_string()) reason.values.emplace_back(name, value.get<std::string>());
    if (value.is_number()) reason.values.emplace_back(name, value.get<double>());
    if (!value.is_array()) continue;
    std::vector<Reason> further;
    for (const auto& each : value) further.push_back(reason_in(each, ""));
    reason.values.emplace_back(name, std::move(further));
  }
  return reason;
}

}  // namespace

Language language_of_terminal() {
  for (const auto* name : {"LC_ALL", "LC_MESSAGES", "LANG"}) {
    const auto* value = std::getenv(name);
    if (value == nullptr || *value == '\0') continue;
    const std::string_view locale = value;
    const bool is_utf8 = locale.find('.') == std::string_view::npos || locale.ends_with('8');
    return locale.starts_with("zh") && is_utf8 && isatty(STDOUT_FILENO) != 0 ? Language::zh : Language::en;
  }
  return Language::en;
}

void set_language(Language language) {
  spoken = language;
}

std::string translated(std::string_view text) {
  return spoken == Language::en ? std::string(text) : translate_message(text, 0);
}

void translate_reasons(nlohmann::json& answer) {
  if (spoken == Language::en || !answer.is_structured()) return;
  for (const auto& item : answer.items()) {
    translate_reasons(item.value());
    if (!item.value().is_string()) continue;
    const auto reason = reason_in(answer, item.key() == "text" || item.key() == "detail" ? "" : item.key() + "_");
    if (!reason.empty()) item.value() = to_text(reason, spoken);
  }
}

}  // namespace hansa::client
