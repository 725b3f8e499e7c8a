// Reasons as sentences, and English ones read back. src/types/reason_text.cpp says how the sentences are written.
#include <charconv>
#include <cmath>
#include <cstdio>
#include <optional>

#include "src/types/reason_table.hpp"

namespace hansa {
namespace {

struct Slot {
  std::string_view name;
  std::string_view format;
  bool optional = false;
};

// Takes the next slot off a sentence that begins with one.
Slot take_slot(std::string_view& sentence) {
  const auto end = sentence.find('}');
  auto inner = sentence.substr(1, end - 1);
  sentence.remove_prefix(end + 1);
  const bool optional = inner.starts_with('?');
  if (optional) inner.remove_prefix(1);
  const auto colon = inner.find(':');
  const auto format = colon == std::string_view::npos ? std::string_view() : inner.substr(colon + 1);
  return {.name = inner.substr(0, colon), .format = format, .optional = optional};
}

// --- Writing --------------------------------------------------------------------------------------------------------

std::string printed(const char* format, double number) {
  char text[64];
  std::snprintf(text, sizeof text, format, number);
  return text;
}

std::string span_text(double number) {
  const auto whole = static_cast<std::int64_t>(number);
  if (whole < 120) return std::to_string(std::max<std::int64_t>(whole, 1)) + " s";
  if (whole < 7200) return std::to_string(whole / 60) + " min";
  return std::to_string(whole / 3600) + " h " + std::to_string(whole % 3600 / 60) + " min";
}

std::string ms_text(double number) {
  const auto tenths = (std::llround(number * 1e6) + 50) / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " ms";
}

std::string number_text(double number, std::string_view format) {
  if (format == "seconds") return printed("%.1f s", number);
  if (format == "ms") return ms_text(number);
  if (format == "span") return span_text(number);
  if (format == "hours") return printed("%.3g h", number / 3600);
  if (format == "percent") return printed("%.3g%%", number * 100);
  return printed("%.0f", number);
}

std::string value_text(const ReasonValue& value, std::string_view format, Language language = Language::en) {
  if (const auto* text = std::get_if<std::string>(&value.value)) return *text;
  if (const auto* number = std::get_if<double>(&value.value)) return number_text(*number, format);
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
    text += (text.empty() ? "" : ", ") + value_text(value, "count") + " " + std::string(value.name);
  }
  return text;
}

std::string slot_text(const Slot& slot, const Reason& reason, Language language) {
  if (slot.name == "*") return counts_text(reason);
  const auto* value = reason.find(slot.name);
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
    if (!sentence.empty()) text += slot_text(take_slot(sentence), reason, language);
  }
  if (const auto* more = reason.find(Reason::also)) text += "; " + value_text(*more, "", language);
  return text;
}

// --- Reading --------------------------------------------------------------------------------------------------------

// Sentences within sentences: texts of peers may go on for ever.
constexpr int depth_max = 3;

Reason read(std::string_view text, int depth);

// Only what is written again as it was read counts.
std::optional<ReasonValue> read_number(const Slot& slot, std::string_view text) {
  double number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ec != std::errc() || !std::isfinite(number)) return std::nullopt;
  if (slot.format == "hours") number *= 3600;
  if (slot.format == "percent") number /= 100;
  if (number_text(number, slot.format) != text) return std::nullopt;
  return ReasonValue(slot.name, number);
}

std::optional<ReasonValue> read_value(const Slot& slot, std::string_view text, int depth) {
  if (text.empty()) return std::nullopt;
  if (slot.format == "reason") return ReasonValue(slot.name, read(text, depth + 1));
  if (slot.format == "words") return ReasonValue(slot.name, text);
  if (!slot.format.empty()) return read_number(slot, text);
  if (text.find(' ') != std::string_view::npos) return std::nullopt;
  return ReasonValue(slot.name, text);
}

// Takes off `text` what stands in the slot; `rest` is the sentence after it.
std::optional<std::string_view> take_value(const Slot& slot, std::string_view rest, std::string_view& text) {
  const auto next = rest.starts_with("{?") ? std::string_view(": ") : rest.substr(0, rest.find('{'));
  auto end = next.empty() ? text.size() : text.find(next);
  if (end == std::string_view::npos && slot.optional) end = text.size();
  if (end == std::string_view::npos) return std::nullopt;
  const auto value = text.substr(0, end);
  text.remove_prefix(end);
  return value;
}

std::optional<Reason> match(const ReasonEntry& entry, std::string_view text, int depth) {
  Reason reason(entry.code);
  auto sentence = entry.text;
  while (true) {
    const auto literal = sentence.substr(0, sentence.find('{'));
    if (!text.starts_with(literal)) return std::nullopt;
    text.remove_prefix(literal.size());
    sentence.remove_prefix(literal.size());
    if (sentence.empty()) break;
    const auto slot = take_slot(sentence);
    if (slot.optional) {
      if (!text.starts_with(": ")) continue;
      text.remove_prefix(2);
    }
    const auto piece = take_value(slot, sentence, text);
    const auto value = piece ? read_value(slot, *piece, depth) : std::nullopt;
    const auto* known = reason.find(slot.name);
    if (!value || (known && !(*known == *value))) return std::nullopt;
    if (!known) reason.values.push_back(*value);
  }
  if (!text.empty()) return std::nullopt;
  return reason;
}

// Why a request fails is told, and never stored.
bool is_read(ReasonCode code) {
  return code != ReasonCode::said && code != ReasonCode::tasks && code != ReasonCode::batch_system &&
         code < first_problem;
}

Reason read(std::string_view text, int depth) {
  for (const auto& entry : english) {
    if (depth > depth_max) break;
    if (!is_read(entry.code)) continue;
    if (auto reason = match(entry, text, depth)) return std::move(*reason);
  }
  if (const auto end = text.find("; "); end != std::string_view::npos && depth <= depth_max) {
    auto first = read(text.substr(0, end), depth + 1);
    if (first.code != ReasonCode::said && !first.empty()) {
      first.add(read(text.substr(end + 2), depth + 1));
      return first;
    }
  }
  return said(text);
}

}  // namespace

std::string_view sentence_of(ReasonCode code, Language language) {
  return (language == Language::zh ? chinese : english)[static_cast<std::size_t>(code)].text;
}

std::string to_text(const Reason& reason, Language language) {
  return written(language, reason);
}

Reason read_reason(std::string_view sentence) {
  return read(sentence, 0);
}

}  // namespace hansa
