#include "hansa/types/old_sentences.hpp"

#include <charconv>
#include <cmath>
#include <optional>

#include "src/base/types/reason_slots.hpp"

namespace hansa {
namespace sentences {
namespace {

// Limits how deeply sentences may nest, because a peer could send a text that nests without end.
constexpr int depth_max = 3;
constexpr std::size_t bytes_max = 8'192;  // bounds the time spent on parsing a peer's text

using Tables = std::initializer_list<std::span<const OldSentence>>;

Reason parse(std::string_view text, Tables tables, int depth);

// Accepts a number only if formatting it again gives exactly `text`, so that parsing never changes a sentence.
std::optional<ReasonValue> read_number(const Slot& slot, std::string_view text) {
  double number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ec != std::errc()) return std::nullopt;
  if (slot.format == "hours") number *= 3600;
  if (slot.format == "percent") number /= 100;
  if (!(std::abs(number) <= number_max) || number_text(number, slot.format) != text) return std::nullopt;
  return ReasonValue(slot.name, number);
}

std::optional<ReasonValue> read_value(const Slot& slot, std::string_view text, Tables tables, int depth) {
  if (text.empty()) return std::nullopt;
  if (slot.format == "reason") return ReasonValue(slot.name, parse(text, tables, depth + 1));
  if (slot.format == "words") return ReasonValue(slot.name, text);
  if (!slot.format.empty()) return read_number(slot, text);
  if (text.contains(' ')) return std::nullopt;
  return ReasonValue(slot.name, text);
}

// Takes the slot's value off the front of `text`. `rest` is the part of the sentence's template after the slot.
std::optional<std::string_view> take_value(const Slot& slot, std::string_view rest, std::string_view& text) {
  const auto next = rest.starts_with("{?") ? std::string_view(": ") : rest.substr(0, rest.find('{'));
  auto end = next.empty() ? text.size() : text.find(next);
  if (end == std::string_view::npos && slot.optional) end = text.size();
  if (end == std::string_view::npos) return std::nullopt;
  const auto value = text.substr(0, end);
  text.remove_prefix(end);
  return value;
}

std::optional<Reason> match(const OldSentence& entry, std::string_view text, Tables tables, int depth) {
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
    const auto value = piece ? read_value(slot, *piece, tables, depth) : std::nullopt;
    if (!value) return std::nullopt;
    reason.values.push_back(*value);
  }
  if (!text.empty()) return std::nullopt;
  return reason;
}

Reason parse(std::string_view text, Tables tables, int depth) {
  if (depth > depth_max || text.size() > bytes_max) return said(text);
  for (const auto table : tables) {
    for (const auto& entry : table) {
      if (auto reason = match(entry, text, tables, depth)) return std::move(*reason);
    }
  }
  const auto end = text.find("; ");
  if (end == std::string_view::npos || end + 2 == text.size()) return said(text);
  auto first = parse(text.substr(0, end), tables, depth + 1);
  if (first.code == ReasonCode::said) return said(text);
  first.add(parse(text.substr(end + 2), tables, depth + 1));
  return first;
}

}  // namespace
}  // namespace sentences

Reason read_old_sentence(std::string_view sentence) {
  if (sentence.empty()) return {};
  return sentences::parse(sentence, {sentences_of_0_2_0(), sentences_of_0_1_0()}, 0);
}

Reason recognised(std::string_view sentence, MessageArea area) {
  std::vector<OldSentence> known;
  for (const auto& entry : std::span(&message_entry(area.first), area.count))
    known.push_back({entry.code, entry.english});
  auto reason = sentences::parse(sentence, {std::span<const OldSentence>(known)}, 0);
  return to_text(reason) == sentence ? reason : said(sentence);
}

void add_code(StatedReason& reason) {
  if (reason.has_code()) return;
  auto read = read_old_sentence(reason.text());
  if (read.code != ReasonCode::said) reason.coded = std::move(read);
}

}  // namespace hansa
