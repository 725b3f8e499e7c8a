#include "src/api/job_options/begin_time.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <optional>
#include <string>

#include "hansa/types/utf8.hpp"
#include "messages/options.hpp"

namespace hansa::client {
namespace {

constexpr int day_s = 86'400;

struct Named {
  std::string_view word;
  int number;
};
constexpr Named named_days[] = {{"today", 0}, {"tomorrow", 1}};
constexpr Named hours[] = {{"midnight", 0}, {"noon", 12}, {"fika", 15}, {"teatime", 16}};
constexpr Named units[] = {{"second", 1}, {"minute", 60}, {"hour", 3'600}, {"day", day_s}, {"week", 7 * day_s}};

class Reader {
 public:
  Reader(std::string_view text, std::time_t now) : rest_(text), now_(now) {
    std::transform(rest_.begin(), rest_.end(), rest_.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    ::localtime_r(&now_, &fields_);
  }

  std::optional<std::time_t> run() {
    if (take("now")) return relative();
    if (take("uts")) return rest_.size() < 7 ? std::nullopt : whole_number();
    while (!rest_.empty()) {
      if (take_word() || take_time() || take_date()) continue;
      if (!take(" ") && !take("-") && !take("t")) return std::nullopt;
    }
    return has_date_ || has_time_ ? moment() : std::nullopt;
  }

 private:
  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.erase(0, word.size());
    return true;
  }

  bool at_digit() const { return !rest_.empty() && std::isdigit(static_cast<unsigned char>(rest_.front())) != 0; }

  // Replaces the remaining text with one that no rule accepts, so that the whole parse fails.
  bool fail() {
    rest_ = "?";
    return false;
  }

  std::optional<int> take_number(std::size_t digits_max) {
    std::size_t digits = 0;
    while (digits < std::min(digits_max, rest_.size()) && std::isdigit(static_cast<unsigned char>(rest_[digits])) != 0)
      ++digits;
    if (digits == 0) return std::nullopt;
    const int number = std::stoi(rest_.substr(0, digits));
    rest_.erase(0, digits);
    return number;
  }

  std::optional<std::time_t> whole_number() {
    if (rest_.size() > 12 || rest_.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
    return static_cast<std::time_t>(std::stoll(rest_));
  }

  // Reads an offset from now, such as "", "+2hours", "+ 90" or "-5minutes".
  std::optional<std::time_t> relative() {
    std::erase(rest_, ' ');
    if (rest_.empty()) return now_;
    const bool earlier = take("-");
    if (!earlier && !take("+")) return std::nullopt;
    const auto count = take_number(9);
    if (!count) return std::nullopt;
    std::int64_t unit = 1;
    for (const auto& each : units) {
      if (!take(each.word)) continue;
      unit = each.number;
      break;
    }
    (void)take("s");
    if (!rest_.empty()) return std::nullopt;
    return now_ + (earlier ? -1 : 1) * unit * *count;
  }

  bool take_word() {
    for (const auto& day : named_days) {
      if (!take(day.word)) continue;
      fields_.tm_mday += day.number;
      has_date_ = true;
      has_year_ = true;
      return true;
    }
    for (const auto& hour : hours) {
      if (take(hour.word)) return set_time(hour.number, 0, 0);
    }
    return false;
  }

  // Reads a time of day, such as "4:05", "16:00:30" or "4:00 pm".
  bool take_time() {
    const auto colon = rest_.find(':');
    if (!at_digit() || (colon != 1 && colon != 2)) return false;
    constexpr int missing = 99;
    const int hour = take_number(2).value_or(missing);
    const int minute = take(":") ? take_number(2).value_or(missing) : missing;
    const int second = take(":") ? take_number(2).value_or(missing) : 0;
    if (minute > 59 || second > 59) return fail();
    while (take(" ")) {
    }
    const bool afternoon = take("pm");
    const bool morning = !afternoon && take("am");
    if (hour > (afternoon || morning ? 12 : 23)) return fail();
    return set_time(afternoon || morning ? hour % 12 + (afternoon ? 12 : 0) : hour, minute, second);
  }

  bool set_time(int hour, int minute, int second) {
    fields_.tm_hour = hour;
    fields_.tm_min = minute;
    fields_.tm_sec = second;
    has_time_ = true;
    return true;
  }

  // Reads a date, such as "2026-12-24", "12/24/26", "12.24" or "1224".
  bool take_date() {
    if (!at_digit()) return false;
    if (rest_.size() >= 10 && rest_[4] == '-' && rest_[7] == '-') {
      const auto year = take_number(4);
      const auto month = take("-") ? take_number(2) : std::nullopt;
      const auto day = take("-") ? take_number(2) : std::nullopt;
      return year ? set_date(month, day, *year - 1'900) : fail();
    }
    const auto month = take_number(2);
    (void)(take("/") || take("."));
    const auto day = take_number(2);
    (void)(take("/") || take("."));
    const auto year = take_number(2);
    return set_date(month, day, year ? std::optional(*year + 100) : std::nullopt);
  }

  bool set_date(std::optional<int> month, std::optional<int> day, std::optional<int> year) {
    if (!month || !day || *month < 1 || *month > 12 || *day < 1 || *day > 31) return fail();
    fields_.tm_mon = *month - 1;
    fields_.tm_mday = *day;
    has_year_ = year.has_value();
    if (has_year_) fields_.tm_year = *year;
    has_date_ = true;
    return true;
  }

  std::optional<std::time_t> moment() {
    if (!has_time_) set_time(0, 0, 0);
    fields_.tm_isdst = -1;
    auto fields = fields_;
    auto time = std::mktime(&fields);
    if (time <= now_ && (!has_date_ || !has_year_)) {
      fields = fields_;
      ++(has_date_ ? fields.tm_year : fields.tm_mday);
      time = std::mktime(&fields);
    }
    return time == -1 ? std::nullopt : std::optional(time);
  }

  std::string rest_;
  std::time_t now_;
  std::tm fields_{};
  bool has_date_ = false;
  bool has_year_ = false;
  bool has_time_ = false;
};

}  // namespace

Result<std::time_t> parse_begin_time(std::string_view text, std::time_t now) {
  if (const auto time = Reader(text, now).run()) return *time;
  return usage_error({ReasonCode::not_a_moment, {{"text", cut_to_bytes(text, 80)}}});
}

}  // namespace hansa::client
