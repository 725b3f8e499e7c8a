// Small readers of JSON values: each says what is wrong, if anything. A table of these is a form.
#pragma once

#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hansa/types/time.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"

namespace hansa::gateway {

using nlohmann::json;
using Complaint = Reason;  // of a field within: ReasonCode::wrong_field with its path; empty: nothing is wrong

inline constexpr std::size_t short_text_bytes_max = 4'096;
inline constexpr std::size_t long_text_bytes_max = 2u << 20;
inline constexpr std::size_t short_list_items_max = 4'096;

inline bool has_nul(const std::string& text) {
  return text.find('\0') != std::string::npos;
}

inline bool has_control_characters(const std::string& text) {
  for (const unsigned char c : text) {
    if (c < 0x20 || c == 0x7f) return true;
  }
  return false;
}

inline Complaint read_text(const json& value, std::string& into, std::size_t bytes_max = short_text_bytes_max) {
  if (!value.is_string()) return ReasonCode::must_be_text;
  const auto& text = value.get_ref<const std::string&>();
  if (text.size() > bytes_max) return {ReasonCode::must_be_shorter, {{"most", bytes_max}}};
  if (has_nul(text)) return ReasonCode::must_be_plain;
  into = text;
  return {};
}

// Shown in tables: one line, nothing a terminal would obey.
inline Complaint read_word(const json& value, std::string& into, std::size_t bytes_max = 256) {
  if (auto complaint = read_text(value, into, bytes_max); !complaint.empty()) return complaint;
  return has_control_characters(into) ? ReasonCode::must_be_plain : ReasonCode::none;
}

// An operator's words on why jobs are cancelled or a site is drained.
inline Complaint read_operators_reason(const json& value, std::string& into) {
  constexpr std::size_t bytes_max = 500;
  const auto complaint = read_word(value, into, bytes_max);
  return is_utf8(into) ? complaint : ReasonCode::must_be_plain;
}

inline Complaint read_flag(const json& value, bool& into) {
  if (!value.is_boolean()) return ReasonCode::must_be_flag;
  into = value.get<bool>();
  return {};
}

template <class Number>
Complaint read_count(const json& value, Number& into, std::uint64_t most = std::numeric_limits<Number>::max()) {
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() > most) {
    return {ReasonCode::must_be_count, {{"least", 0}, {"most", most}}};
  }
  into = static_cast<Number>(value.get<std::uint64_t>());
  return {};
}

inline Complaint read_amount(const json& value, double& into, double most) {
  const auto number = value.is_number() ? value.get<double>() : -1;
  if (!(number >= 0 && number <= most)) return {ReasonCode::must_be_amount, {{"most", most}}};
  into = number;
  return {};
}

// Milliseconds since 1970, up to the year 9999.
inline Complaint read_moment(const json& value, std::int64_t& into) {
  std::uint64_t ms = 0;
  auto complaint = read_count(value, ms, 253'402'300'799'000);
  into = static_cast<std::int64_t>(ms);
  return complaint;
}

inline Complaint read_seconds(const json& value, Duration& into) {
  constexpr double ten_years = 10 * 366.0 * 86'400;
  double amount = 0;
  if (auto complaint = read_amount(value, amount, ten_years); !complaint.empty()) return complaint;
  into = Duration(static_cast<Duration::rep>(std::llround(amount * 1e6)));
  return {};
}

template <class ReadItem>
Complaint read_list(const json& value, ReadItem read_item) {
  if (!value.is_array()) return ReasonCode::must_be_list;
  if (value.size() > short_list_items_max) return {ReasonCode::must_have_fewer, {{"most", short_list_items_max}}};
  for (std::size_t i = 0; i < value.size(); ++i) {
    auto complaint = read_item(value[i]);
    if (!complaint.empty()) return in_field('[' + std::to_string(i) + ']', std::move(complaint));
  }
  return {};
}

inline Complaint read_texts(const json& value, std::vector<std::string>& into,
                            std::size_t bytes_max = short_text_bytes_max) {
  into.clear();
  return read_list(value, [&](const json& item) { return read_text(item, into.emplace_back(), bytes_max); });
}

inline Complaint read_map(const json& value, std::map<std::string, std::string>& into) {
  if (!value.is_object()) return ReasonCode::must_be_object;
  if (value.size() > short_list_items_max) return {ReasonCode::must_have_fewer, {{"most", short_list_items_max}}};
  for (const auto& [key, item] : value.items()) {
    if (key.empty() || has_nul(key) || key.find('=') != std::string::npos)
      return Reason(ReasonCode::must_have_plain_names);
    auto complaint = read_text(item, into[key], 128u << 10);
    if (!complaint.empty()) return in_field(cut_to_bytes(key, 60), std::move(complaint));
  }
  return {};
}

// Of a form that is a whole body.
inline Error wrong_body(Complaint why) {
  if (why.code == ReasonCode::must_be_object) return usage_error(in_field("body", std::move(why)));
  return usage_error(std::move(why));
}

// One line of a form: the field's name and how it is read.
template <class Form>
struct FormField {
  std::string_view name;
  Complaint (*read)(const json& value, Form& form);
};

// Reads every member of `object` by the table; nulls are as if they were not there.
template <class Form, std::size_t Size>
Complaint read_form(const json& object, Form& form, const FormField<Form> (&table)[Size]) {
  if (!object.is_object()) return ReasonCode::must_be_object;
  for (auto member = object.begin(); member != object.end(); ++member) {
    const FormField<Form>* field = nullptr;
    for (const auto& known : table) {
      if (known.name == member.key()) field = &known;
    }
    if (!field) return {ReasonCode::unknown_field, {{"field", cut_to_bytes(member.key(), 60)}}};
    if (member->is_null()) continue;
    auto complaint = field->read(*member, form);
    if (!complaint.empty()) return in_field(field->name, std::move(complaint));
  }
  return {};
}

}  // namespace hansa::gateway
