#include "src/api/job_options/wish_options.hpp"

#include <algorithm>

#include "hansa/types/job.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/options.hpp"
#include "src/api/job_options/begin_time.hpp"

namespace hansa::client {
namespace {

// Parses a duration with a unit, such as "8h". Rejects "07:00" and "90", which the caller tries as times or dates.
std::optional<std::time_t> span_of(std::string_view text) {
  if (text.starts_with("now+")) text.remove_prefix(3);
  if (text.starts_with('+')) text.remove_prefix(1);
  if (text.empty() || text.find_first_not_of("0123456789.smhd") != text.npos || text.back() <= '9') return std::nullopt;
  const auto span = parse_time(text);
  return span ? std::optional(static_cast<std::time_t>(*span)) : std::nullopt;
}

// Takes "Z" or "+08:00" off the end of a date with a time, and returns the seconds east of UTC.
std::optional<long> take_zone(std::string_view& text) {
  constexpr std::size_t date_and_time = 16;
  constexpr std::size_t zone = 6;
  if (text.size() <= date_and_time || text[4] != '-') return std::nullopt;
  if (text.ends_with('Z')) return text.remove_suffix(1), 0;
  if (text.size() < date_and_time + zone) return std::nullopt;
  const auto end = text.substr(text.size() - zone);
  const auto digits = std::string(end.substr(1, 2)).append(end.substr(4));
  if ((end[0] != '+' && end[0] != '-') || end[3] != ':' || digits.find_first_not_of("0123456789") != digits.npos)
    return std::nullopt;
  text.remove_suffix(zone);
  return (end[0] == '-' ? -60 : 60) * (std::stol(digits) / 100 * 60 + std::stol(digits) % 100);
}

Status take_deadline(const Result<std::time_t>& time, bool cancels, SubmitForm& form) {
  if (!time) return time.error();
  form.deadline_s = std::max<std::time_t>(1, *time);
  form.cancel_at_deadline = cancels;
  return success();
}

}  // namespace

Result<std::time_t> parse_deadline(std::string_view text, std::time_t now) {
  if (const auto span = span_of(text)) return now + *span;
  auto moment = text;
  const auto zone = take_zone(moment);
  const auto time = parse_begin_time(moment, now);
  if (!time || text.find_first_not_of("0123456789") == text.npos)
    return usage_error({ReasonCode::not_a_deadline, {{"text", cut_to_bytes(text, 80)}}});
  std::tm local{};
  ::localtime_r(&*time, &local);
  return zone ? *time + local.tm_gmtoff - *zone : *time;
}

Status set_deadline(const std::string& value, SubmitForm& form) {
  return take_deadline(parse_deadline(value, std::time(nullptr)), false, form);
}

Status sbatch_deadline(const std::string& value, SubmitForm& form) {
  return take_deadline(parse_begin_time(value, std::time(nullptr)), true, form);
}

Status set_max_cost(const std::string& value, SubmitForm& form) {
  const auto amount = hansa::parse_amount(value);
  if (!amount || *amount < Amount{})
    return usage_error({ReasonCode::not_an_amount, {{"text", cut_to_bytes(value, 80)}}});
  form.max_cost = format_amount(*amount);
  return success();
}

Status add_speeds(const std::string& value, SubmitForm& form) {
  const auto wrong = [](const std::string& word) {
    return usage_error({ReasonCode::not_a_speed, {{"text", cut_to_bytes(word, 80)}}});
  };
  const auto words = split(value, ',');
  if (words.empty()) return wrong(value);
  for (const auto& word : words) {
    const auto mark = word.find_first_of("=:");
    if (mark == 0 || mark == word.npos) return wrong(word);
    const auto factor = client::parse_amount(std::string_view(word).substr(mark + 1));
    if (!factor || !(*factor >= 1 / speed_factor_max && *factor <= speed_factor_max)) return wrong(word);
    form.speeds[word.substr(0, mark)] = *factor;
  }
  return success();
}

}  // namespace hansa::client
