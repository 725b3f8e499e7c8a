#include "src/simulator/replay/times.hpp"

#include <algorithm>
#include <cctype>
#include <ctime>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"

namespace hansa::replay {
namespace {

using DateForms = std::initializer_list<const char*>;

bool take_prefix(std::string_view& text, std::string_view prefix) {
  const bool has_it = text.starts_with(prefix);
  if (has_it) text.remove_prefix(prefix.size());
  return has_it;
}

void skip_all(std::string_view& text, const char* marks) {
  text.remove_prefix(std::min(text.find_first_not_of(marks), text.size()));
}

// `text` must end where a std::string ends, because strptime() needs a NUL after it.
bool take_form(std::string_view& text, const char* form, std::tm& fields) {
  const char* end = strptime(text.data(), form, &fields);
  if (end != nullptr) text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return end != nullptr;
}

// Adds a time of day, such as "T15:04:05.250+08:00" or " 3:04 PM", to the start of the day `day_s`.
std::optional<Moment> with_time_of_day(double day_s, std::string_view text) {
  std::tm fields{};
  skip_all(text, " T,_");
  if (!take_form(text, "%H:%M:%S", fields) && !take_form(text, "%H:%M", fields)) return std::nullopt;
  const auto decimals = text.substr(0, text.starts_with('.') ? text.find_first_not_of(".0123456789") : 0);
  text.remove_prefix(decimals.size());
  skip_all(text, " ");
  if (take_prefix(text, "AM") || take_prefix(text, "am")) fields.tm_hour %= 12;
  if (take_prefix(text, "PM") || take_prefix(text, "pm")) fields.tm_hour = fields.tm_hour % 12 + 12;
  skip_all(text, " ");
  const bool is_local = text.empty();
  if (!take_prefix(text, "UTC")) take_prefix(text, "GMT");
  if (!text.empty() && !(take_form(text, "%z", fields) && text.empty())) return std::nullopt;
  const auto since_midnight = 3'600L * fields.tm_hour + 60L * fields.tm_min + fields.tm_sec - fields.tm_gmtoff;
  return Moment{day_s + static_cast<double>(since_midnight) + number_in(decimals).value_or(0), is_local};
}

std::optional<Moment> date_by(DateForms forms, const std::string& cell) {
  for (const auto* form : forms) {
    std::tm fields{};
    std::string_view text = cell;
    if (!take_form(text, form, fields) || fields.tm_year < 70) continue;
    const auto day = fields.tm_mday;
    const auto day_s = static_cast<double>(timegm(&fields));
    if (fields.tm_mday == day) return with_time_of_day(day_s, text);
  }
  return std::nullopt;
}

std::optional<Moment> day_first(const std::string& cell) {
  return date_by({"%d/%m/%Y", "%d-%m-%Y"}, cell);
}

std::optional<Moment> month_first(const std::string& cell) {
  return date_by({"%m/%d/%Y", "%m-%d-%Y"}, cell);
}

// Returns 'd' or 'm' if the date is valid only with the day or only with the month first; otherwise 0.
char first_part_of(const std::string& cell) {
  const bool day = day_first(cell).has_value(), month = month_first(cell).has_value();
  return day == month ? '\0' : day ? 'd' : 'm';
}

}  // namespace

Moment moment_in(const Records& table, Records::Column column) {
  constexpr const char* wanted = N_("a number of seconds, or a date and time as in 2026-01-31T15:04:05");
  const auto cell = table.text(column);
  if (cell.empty() || !column) table.fail(column, tr(wanted));
  if (cell.find_first_of(":/") == std::string::npos && std::count(cell.begin(), cell.end(), '-') < 2)
    return {table.number(column, 1e10)};
  auto moment = date_by(
      {"%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", "%Y年%m月%d日", "%d.%m.%Y", "%d %b %Y", "%d-%b-%Y", "%b %d, %Y", "%b %d %Y"},
      cell);
  if (moment) return *moment;
  if (!day_first(cell) && !month_first(cell)) table.fail(column, tr(wanted));
  const char first = table.convention_of(*column, first_part_of);
  if (first == 0)
    table.fail(column, tr("written as in 2026-01-31T15:04:05: no date tells if the day or the month is first"));
  moment = first == 'd' ? day_first(cell) : month_first(cell);
  if (!moment) table.fail(column, tr("a date with day and month in the order of the other lines"));
  return *moment;
}

double length_in(const Records& table, Records::Column column, double most_s) {
  constexpr const char* wanted = N_("a length of time: seconds, or as in 1-02:00:00 or 1h30m");
  auto cell = table.text(column);
  if (cell.empty()) table.fail(column, tr(wanted));
  const bool has_colon = cell.contains(':');
  const bool has_unit =
      std::isdigit(static_cast<unsigned char>(cell.front())) != 0 && std::string_view("dhms").contains(cell.back());
  if (!has_colon && !has_unit) return table.number(column, most_s);
  if (has_colon) cell = cell.substr(0, cell.find('.'));
  if (has_unit) std::erase(cell, ' ');
  if (cell.find_first_not_of("0:dhms") == std::string::npos) return 0;
  const auto length = client::parse_time(cell);
  if (!length) table.fail(column, tr(wanted));
  return std::min(static_cast<double>(*length), most_s);
}

}  // namespace hansa::replay
