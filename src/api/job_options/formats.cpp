#include "src/api/job_options/formats.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <optional>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/options.hpp"

namespace hansa::client {
namespace {

std::string quoted(std::string_view text) {
  return "'" + cut_to_bytes(text, 80) + "'";
}

template <class Number>
std::optional<Number> whole(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size() || text.empty()) return std::nullopt;
  return number;
}

// Splits "1.5h" at the end of its number.
std::optional<std::pair<double, std::string_view>> number_and_unit(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  if (error != std::errc{} || !(number >= 0)) return std::nullopt;
  return std::pair{number, text.substr(static_cast<std::size_t>(end - text.data()))};
}

// " +16G " as "16G": Slurm reads its numbers so.
std::string_view without_spaces_and_plus(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with('+')) text.remove_prefix(1);
  return text;
}

constexpr std::uint64_t year_s = 365ull * 86'400;
constexpr std::uint64_t ten_years_s = 10 * year_s;

bool is_unlimited(std::string_view text) {
  const auto word = in_lower_case(text);
  return word == "unlimited" || word == "infinite";
}

}  // namespace

Result<std::uint64_t> parse_time(std::string_view text) {
  if (is_unlimited(text)) return year_s;
  const auto time = parse_duration_s(text);
  if (!time || *time == 0 || *time > ten_years_s) {
    return usage_error({ReasonCode::not_a_time, {{"text", quoted(text)}}});
  }
  return *time;
}

Result<std::uint64_t> parse_sbatch_time(std::string_view text) {
  if (is_unlimited(text) || text == "-1") return year_s;
  if (text.find_first_of("dhms") != text.npos) return parse_time(text);  // not rounded to minutes
  const auto time = parse_duration_s(text.ends_with('-') ? std::string(text) + "0" : std::string(text));
  if (!time) return parse_time(text);
  if (*time == 0) return year_s;
  return std::min((*time + 59) / 60 * 60, ten_years_s);
}

Result<std::uint64_t> parse_memory(std::string_view text) {
  const auto bad = usage_error({ReasonCode::not_a_memory_size, {{"text", quoted(text)}}});
  const auto part = number_and_unit(without_spaces_and_plus(text));
  if (!part) return bad;
  auto unit = in_lower_case(part->second);
  if (unit.ends_with("ib")) unit.resize(unit.size() - 2);
  if (unit.size() > 1 && unit.ends_with('b')) unit.pop_back();
  double factor = 0;
  if (unit.empty() || unit == "m") factor = 1ull << 20;
  if (unit == "k") factor = 1ull << 10;
  if (unit == "g") factor = 1ull << 30;
  if (unit == "t") factor = 1ull << 40;
  const double bytes = part->first * factor;
  if (factor == 0 || bytes > static_cast<double>(1ull << 50)) return bad;
  return static_cast<std::uint64_t>(std::ceil(bytes));
}

Result<double> parse_latency(std::string_view text) {
  const auto part = number_and_unit(text);
  double factor = 0;
  if (part && (part->second.empty() || part->second == "ms")) factor = 1e-3;
  if (part && part->second == "us") factor = 1e-6;
  if (part && part->second == "s") factor = 1;
  if (factor == 0 || part->first == 0 || part->first * factor > 3'600) {
    return usage_error({ReasonCode::not_a_round_trip, {{"text", quoted(text)}}});
  }
  return part->first * factor;
}

Result<std::uint32_t> parse_count(std::string_view text) {
  const auto number = whole<std::uint32_t>(without_spaces_and_plus(text));
  if (!number || *number > 1'000'000) return usage_error({ReasonCode::not_a_count, {{"text", quoted(text)}}});
  return *number;
}

Result<double> parse_amount(std::string_view text) {
  const auto part = number_and_unit(text);
  if (!part || !part->second.empty()) return usage_error({ReasonCode::not_a_number, {{"text", quoted(text)}}});
  return part->first;
}

Result<GpuWord> parse_gpus(std::string_view text) {
  const auto colon = text.rfind(':');
  GpuWord word;
  if (colon != std::string_view::npos) {
    word.model = text.substr(0, colon);
    text = text.substr(colon + 1);
  }
  auto count = parse_count(text);
  if (!count || (colon == 0)) return usage_error({ReasonCode::not_accelerators, {{"text", quoted(text)}}});
  word.count = *count;
  return word;
}

namespace {

constexpr std::string_view dependency_kinds[] = {"after", "afterok", "afterany", "afternotok", "aftercorr"};

// "1041", "1041_7", "1041_*" for all tasks, "1041+10" for ten minutes after its start, "1041(unfulfilled)" as squeue
// shows it.
std::optional<DependencyWord> dependency_on(const std::string& kind, std::string_view job) {
  DependencyWord word{.kind = kind, .job = {}};
  job = job.substr(0, job.find('('));
  if (const auto plus = job.find('+'); plus != std::string_view::npos) {
    const auto minutes = whole<std::uint32_t>(job.substr(plus + 1));
    if (kind != "after" || !minutes) return std::nullopt;
    word.delay_s = std::uint64_t{*minutes} * 60;
    job = job.substr(0, plus);
  }
  if (job.ends_with("_*")) job.remove_suffix(2);
  word.job = job;
  return word.job.empty() ? std::nullopt : std::optional(std::move(word));
}

}  // namespace

Result<std::vector<DependencyWord>> parse_dependencies(std::string_view text) {
  const auto bad = [&](const Reason& why) {
    return usage_error({ReasonCode::dependency_invalid, {{"text", quoted(text)}, {"why", why}}});
  };
  std::string list(text);
  std::replace(list.begin(), list.end(), '?', ',');
  std::vector<DependencyWord> words;
  for (const auto& item : split(list, ',')) {
    auto parts = split(item, ':');
    if (parts.size() == 1 && std::isdigit(static_cast<unsigned char>(item.front())) != 0)
      parts.insert(parts.begin(), "afterany");
    const auto kind = parts.empty() ? std::string() : in_lower_case(parts.front());
    if (kind == "singleton" && parts.size() == 1) {
      words.push_back({.kind = kind, .job = {}});
      continue;
    }
    if (std::find(std::begin(dependency_kinds), std::end(dependency_kinds), kind) == std::end(dependency_kinds))
      return bad({ReasonCode::dependency_kind_unknown, {{"text", cut_to_bytes(item, 40)}}});
    if (parts.size() < 2) return bad({ReasonCode::dependency_without_job, {{"text", item}}});
    for (std::size_t i = 1; i < parts.size(); ++i) {
      auto word = dependency_on(kind, parts[i]);
      if (!word) return bad({ReasonCode::dependency_not_a_job, {{"text", cut_to_bytes(parts[i], 40)}}});
      words.push_back(std::move(*word));
    }
  }
  if (words.empty()) return bad(ReasonCode::dependency_empty);
  for (auto& word : words) word.alternative = text.find('?') != std::string_view::npos;
  return words;
}

std::string in_capitals(std::string_view text) {
  std::string capitals(text);
  for (auto& c : capitals) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return capitals;
}

}  // namespace hansa::client
