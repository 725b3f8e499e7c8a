// Reasons as sentences. src/base/messages/README.md says how the sentences are written.
#include "hansa/types/reason.hpp"
#include "src/base/types/reason_slots.hpp"

namespace hansa {
namespace {

Language language_in_use = Language::en;

std::string value_text(const ReasonValue& value, std::string_view format, Language language = Language::en) {
  if (const auto* text = std::get_if<std::string>(&value.value)) return *text;
  if (const auto* number = std::get_if<double>(&value.value)) return sentences::number_text(*number, format);
  std::string all;
  for (const auto& reason : std::get<std::vector<Reason>>(value.value)) {
    all += (all.empty() ? "" : "; ") + to_text(reason, language);
  }
  return all;
}

std::string counts_text(const Reason& reason) {
  std::string text;
  for (const auto& value : reason.values) {
    if (value.name == Reason::also) continue;
    text += (text.empty() ? "" : ", ") + value_text(value, "count") + " " + value.name;
  }
  return text;
}

std::string slot_text(const sentences::Slot& slot, const Reason& reason, Language language) {
  if (slot.name == "*") return counts_text(reason);
  const auto* value = language == Language::en ? nullptr : reason.find(std::string(slot.name) + "_reason");
  if (!value) value = reason.find(slot.name);
  if (!value) return {};
  return (slot.optional ? ": " : "") + value_text(*value, slot.format, language);
}

std::string written(Language language, const Reason& reason) {
  std::string text;
  auto sentence = sentence_of(reason.code, language);
  while (!sentence.empty()) {
    const auto literal = sentence.substr(0, sentence.find('{'));
    text += literal;
    sentence.remove_prefix(literal.size());
    if (!sentence.empty()) text += slot_text(sentences::take_slot(sentence), reason, language);
  }
  if (const auto* more = reason.find(Reason::also)) text += "; " + value_text(*more, "", language);
  return text;
}

}  // namespace

std::string_view sentence_of(ReasonId code, Language language) {
  const auto& entry = message_entry(code);
  return language == Language::zh ? entry.chinese : entry.english;
}

void use_language(Language language) {
  language_in_use = language;
}

std::string to_local_text(const Reason& reason) {
  return written(language_in_use, reason);
}

std::string to_text(const Reason& reason, Language language) {
  return written(language, reason);
}

}  // namespace hansa
