// reason = word "(" value* ")"
// value  = name "=" length ":" bytes  |  name "#" number ";"  |  name "[" reason* "]"
#include "hansa/types/stated_reason.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <optional>

#include "src/base/types/reason_slots.hpp"

namespace hansa {
namespace {

constexpr std::size_t packed_bytes_max = 65'536;
constexpr std::size_t packed_values_max = 16;  // of one reason
constexpr int packed_depth_max = 8;

void pack_into(std::string& out, const Reason& reason);

void pack_into(std::string& out, const ReasonValue& value) {
  out += value.name;
  if (const auto* text = std::get_if<std::string>(&value.value)) {
    out += '=' + std::to_string(text->size()) + ':' + *text;
  } else if (const auto* number = std::get_if<double>(&value.value)) {
    char digits[32];
    out += '#' + std::string(digits, std::to_chars(digits, std::end(digits), *number).ptr) + ';';
  } else {
    out += '[';
    for (const auto& reason : std::get<std::vector<Reason>>(value.value)) pack_into(out, reason);
    out += ']';
  }
}

// Codes from first_local_code on may not be stored or sent, so such a reason is packed as its finished sentence.
Reason as_sentence(const Reason& local) {
  auto alone = local;
  std::erase_if(alone.values, [](const ReasonValue& value) { return value.name == Reason::also; });
  auto plain = said(to_text(alone));
  if (const auto* more = local.find(Reason::also)) plain.values.push_back(*more);
  return plain;
}

void pack_into(std::string& out, const Reason& reason) {
  if (reason.code >= first_local_code) return pack_into(out, as_sentence(reason));
  out += to_word(reason.code);
  out += '(';
  for (const auto& value : reason.values) {
    const bool quotes_local_code =
        value.name.ends_with("_reason") && reason.within(value.name).code >= first_local_code;
    if (!quotes_local_code) pack_into(out, value);
  }
  out += ')';
}

class ReasonUnpacker {
 public:
  explicit ReasonUnpacker(std::string_view packed) : rest_(packed) {}

  bool at_end() const { return rest_.empty(); }

  std::optional<Reason> reason(int depth) {
    const auto code = parse_reason_code(word());
    if (!code || *code >= first_local_code || depth > packed_depth_max || !take('(')) return std::nullopt;
    Reason read(*code);
    while (!take(')')) {
      auto next = value(depth);
      if (!next || read.find(next->name) || read.values.size() == packed_values_max) return std::nullopt;
      read.values.push_back(std::move(*next));
    }
    return read;
  }

 private:
  std::optional<ReasonValue> value(int depth) {
    const auto name = word();
    if (name.empty()) return std::nullopt;
    if (take('[')) return reasons(name, depth);
    if (name == Reason::also) return std::nullopt;
    if (take('=')) return text(name);
    const auto read = take('#') ? number<double>(';') : std::nullopt;
    if (!read || !(std::abs(*read) <= sentences::number_max)) return std::nullopt;
    return ReasonValue(name, *read);
  }

  std::optional<ReasonValue> reasons(std::string_view name, int depth) {
    std::vector<Reason> list;
    while (!take(']')) {
      auto next = reason(depth + 1);
      if (!next) return std::nullopt;
      list.push_back(std::move(*next));
    }
    return ReasonValue(name, std::move(list));
  }

  std::optional<ReasonValue> text(std::string_view name) {
    const auto size = number<std::size_t>(':');
    if (!size || *size > rest_.size()) return std::nullopt;
    return ReasonValue(name, take_bytes(*size));
  }

  template <class Number>
  std::optional<Number> number(char end) {
    Number read{};
    const auto parsed = std::from_chars(rest_.data(), rest_.data() + rest_.size(), read);
    take_bytes(static_cast<std::size_t>(parsed.ptr - rest_.data()));
    if (parsed.ec != std::errc() || !take(end)) return std::nullopt;
    return read;
  }

  std::string_view word() {
    constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    return take_bytes(std::min(rest_.find_first_not_of(letters), rest_.size()));
  }

  bool take(char mark) { return rest_.starts_with(mark) && !take_bytes(1).empty(); }

  std::string_view take_bytes(std::size_t size) {
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  std::string_view rest_;
};

}  // namespace

std::string pack_reason(const Reason& reason) {
  std::string packed;
  if (!reason.empty()) pack_into(packed, reason);
  return packed;
}

Reason unpack_reason(std::string_view packed) {
  if (packed.size() > packed_bytes_max) return {};
  ReasonUnpacker unpacker(packed);
  auto reason = unpacker.reason(1);
  return reason && !reason->empty() && unpacker.at_end() ? std::move(*reason) : Reason();
}

}  // namespace hansa
