#include "src/client/text/language.hpp"

#include <unistd.h>

#include <cstdlib>
#include <vector>

#include "hansa/types/translation.hpp"
#include "src/client/text/json_read.hpp"

namespace hansa::client {
namespace {

Language spoken = Language::en;

constexpr Translation chinese[] = {
#include "chinese.inc"
};

// Empty when it has a code of a later release, at any depth.
Reason reason_in(const nlohmann::json& object, const std::string& prefix) {
  Reason reason;
  const auto values = object.find(prefix + "values");
  if (values == object.end() || !values->is_object()) return reason;
  reason.code = parse_reason_code(text_of(object, (prefix + "code").c_str())).value_or(ReasonCode::none);
  for (const auto& [name, value] : values->get_ref<const nlohmann::json::object_t&>()) {
    if (value.is_string()) reason.values.emplace_back(name, value.get<std::string>());
    if (value.is_number()) reason.values.emplace_back(name, value.get<double>());
    if (!value.is_array()) continue;
    std::vector<Reason> further;
    for (const auto& each : value) {
      further.push_back(reason_in(each, ""));
      if (further.back().empty() && text_of(each, "code") != "none") return {};
    }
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
  use_language(language);
  use_catalogue(language == Language::zh ? std::span<const Translation>(chinese) : std::span<const Translation>());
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
