#include "hansa/types/ids.hpp"

#include <algorithm>
#include <charconv>

#include "hansa/types/centres.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"

namespace hansa {
namespace {

bool is_lower_alnum(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

template <class Number>
bool parse_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() && !text.empty();
}

// "1042", or "1042_7" for a task of an array.
std::string number_text(const JobId& job) {
  auto text = std::to_string(job.number);
  if (job.task != JobId::no_task) text += '_' + std::to_string(job.task);
  return text;
}

bool parse_number_text(std::string_view text, std::uint64_t& number, std::int32_t& task) {
  if (const auto bar = text.find('_'); bar != std::string_view::npos) {
    if (!parse_number(text.substr(bar + 1), task) || task < 0) return false;
    text = text.substr(0, bar);
  }
  return parse_number(text, number);
}

Error bad_job_name(std::string_view text) {
  return usage_error({ReasonCode::wrong_job_name, {{"text", cut_to_bytes(text, 80)}}});
}

}  // namespace

Result<SiteName> parse_site_name(std::string_view text) {
  const bool sized = !text.empty() && text.size() <= 63;
  const bool worded = sized && is_lower_alnum(text.front()) && is_lower_alnum(text.back()) &&
                      std::all_of(text.begin(), text.end(), [](char c) { return is_lower_alnum(c) || c == '-'; });
  if (!worded) {
    return usage_error({ReasonCode::wrong_site_name, {{"text", cut_to_bytes(text, 80)}}});
  }
  return SiteName{std::string(text)};
}

std::string format_job(const SiteName& origin, const JobId& job) {
  return site_in_job_name(origin, job.store).value + '-' + number_text(job);
}

Result<JobName> parse_job_name(std::string_view text) {
  const auto dash = text.rfind('-');
  if (dash == std::string_view::npos) return bad_job_name(text);
  auto site = parse_site_name(text.substr(0, dash));
  if (!site) return bad_job_name(text);
  JobName name{.site = *site};
  if (!parse_number_text(text.substr(dash + 1), name.number, name.task) || name.number == 0) return bad_job_name(text);
  return name;
}

std::string file_name(const JobId& job) {
  return to_hex(job.store) + '-' + number_text(job);
}

std::string file_name(const RunKey& run) {
  return file_name(run.job) + '-' + std::to_string(run.epoch.value);
}

std::optional<RunKey> parse_run_file_name(std::string_view name) {
  RunKey run;
  const auto store_digits = 2 * run.job.store.bytes.size();
  const auto last_dash = name.rfind('-');
  if (last_dash == std::string_view::npos || last_dash <= store_digits) return std::nullopt;
  const auto number = name.substr(store_digits + 1, last_dash - store_digits - 1);
  if (!from_hex(name.substr(0, store_digits), run.job.store.bytes) ||
      !parse_number_text(number, run.job.number, run.job.task) ||
      !parse_number(name.substr(last_dash + 1), run.epoch.value) || file_name(run) != name)
    return std::nullopt;
  return run;
}

}  // namespace hansa
