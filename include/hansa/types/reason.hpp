// Reason: why something is as it is, or what comes next, as a code with values.
//
// Code decides by codes and passes reasons on. Sentences are made last, by to_text(), from the catalogues in
// src/base/messages. A code is a ReasonId, spelled ReasonCode::too_busy. Those before first_local_code are stored and
// sent, and come with this header. The others are this site's own answers, never taken from a peer, and come with
// "messages/AREA.hpp".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/words.hpp"
#include "messages/stored.hpp"

namespace hansa {

struct MessageEntry {
  ReasonId code;
  std::string_view word;
  std::string_view english;
  std::string_view chinese;
};

// The range of codes in one catalogue. Each "messages/AREA.hpp" has one, named AREA_messages.
struct MessageArea {
  ReasonId first;
  std::size_t count;
};

// All messages, in the order of their codes.
std::span<const MessageEntry> all_messages();
const MessageEntry& message_entry(ReasonId code);

struct Reason;

// A text, a number (times in seconds, shares from 0 to 1), or further reasons.
struct ReasonValue {
  ReasonValue(std::string_view called, std::string_view text);
  ReasonValue(std::string_view called, double number);
  template <class Number>
  requires(std::is_arithmetic_v<Number> && !std::is_same_v<Number, double>)
      ReasonValue(std::string_view called, Number number)
      : ReasonValue(called, static_cast<double>(number)) {}
  ReasonValue(std::string_view called, Duration time) : ReasonValue(called, seconds(time)) {}
  ReasonValue(std::string_view called, Reason reason);
  ReasonValue(std::string_view called, std::vector<Reason> reasons);
  // These are defined out of line, because Reason is still incomplete here.
  ReasonValue(const ReasonValue& other);
  ReasonValue(ReasonValue&& other) noexcept;
  ReasonValue& operator=(const ReasonValue& other);
  ReasonValue& operator=(ReasonValue&& other) noexcept;
  ~ReasonValue();

  std::string name;
  std::variant<std::string, double, std::vector<Reason>> value;

  bool operator==(const ReasonValue& other) const;
};

struct Reason {
  Reason() = default;
  Reason(ReasonId what, std::vector<ReasonValue> with = {}) : code(what), values(std::move(with)) {}

  // The name of the value in which add() collects further reasons.
  static constexpr std::string_view also = "also";

  ReasonId code = ReasonCode::none;
  std::vector<ReasonValue> values;

  bool empty() const { return code == ReasonCode::none; }
  const ReasonValue* find(std::string_view name) const;
  // The text value with this name; empty when there is none.
  std::string_view text(std::string_view name) const;
  // The first nested reason in the value with this name; empty when there is none.
  Reason within(std::string_view name) const;
  // Appends `further` to this reason, or replaces this reason if it is empty.
  void add(Reason further);

  bool operator==(const Reason& other) const;
};

// Wraps free text that has no code as a reason.
Reason said(std::string_view text);
// Adds `cause` to `reason` twice: as an English sentence under `name`, since the API has that value as text, and as a
// reason under NAME_reason, from which other languages make their sentence.
Reason quoting(Reason reason, std::string_view name, const Reason& cause);
// Attributes `why` to the field `name`. Nested calls build a path such as "resources.nodes".
Reason in_field(std::string_view name, Reason why);

std::string_view to_word(ReasonId code);  // "too_busy"
std::optional<ReasonId> parse_reason_code(std::string_view word);

ReasonId code_of(DeclineReason reason);
ReasonId code_of(ReturnReason reason);

enum class Language : std::uint8_t { en, zh };

// The sentence of a code, with slots for its values, as src/base/messages/README.md describes them.
std::string_view sentence_of(ReasonId code, Language language);

// The sentence, or the REASON word of a job: "policy: night: it accepts jobs only 20:00-06:00, and it is 12:00 on mon".
std::string to_text(const Reason& reason, Language language = Language::en);

// Sets the process's language, before threads start. The daemon never calls it, so its logs and answers are English.
void use_language(Language language);
// Like to_text(), in the language that use_language() has set.
std::string to_local_text(const Reason& reason);

// Errors that programs can act on. `text` is the reason's sentence, in the language of this process.
Error make_error(ErrorKind kind, Reason why);
inline Error usage_error(Reason why) {
  return make_error(ErrorKind::usage, std::move(why));
}
inline Error refusal(Reason why) {
  return make_error(ErrorKind::refused, std::move(why));
}
inline Error not_found(Reason why) {
  return make_error(ErrorKind::not_found, std::move(why));
}
inline Error unreachable(Reason why) {
  return make_error(ErrorKind::unreachable, std::move(why));
}
inline Error overloaded(Reason why) {
  return make_error(ErrorKind::overloaded, std::move(why));
}
inline Error corrupt(Reason why) {
  return make_error(ErrorKind::corrupt, std::move(why));
}
inline Error internal_error(Reason why) {
  return make_error(ErrorKind::internal, std::move(why));
}
// "SUBJECT: why", for an option, a key or a file.
Reason concerning(std::string_view subject, const Error& error);
// The reason of an error, or said(text) if the error has no code.
Reason reason_of(const Error& error);

}  // namespace hansa
