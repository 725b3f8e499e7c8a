#include "src/files/stream_path.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "hansa/types/job_number.hpp"
#include "messages/inputs.hpp"
#include "src/files/glob.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

struct Stream {
  const char* option;
  const std::string& pattern;
  std::string place;
};

// Supplies stand-ins for the values that are unknown at submission, such as the job's number and its node.
using ValueOf = std::string (*)(char letter);

// Gives each letter a different digit, so that patterns with %j and with %a count as different files.
std::string short_value(char letter) {
  constexpr std::string_view letters = "jJAabNnts";
  return std::to_string(std::min(letters.find(letter), letters.size()) + 1);
}

// The longest value that a letter can have: a host name of 63 bytes, or a number of 10 digits.
std::string long_value(char letter) {
  return letter == 'N' ? std::string(63, 'n') : std::string(10, '9');
}

std::string expanded(const std::string& pattern, const JobRequest& request, ValueOf value_of) {
  return expand_stream_path(pattern, [&](char letter) -> std::string {
    return letter == 'x'   ? without_slashes(request.name)
           : letter == 'u' ? without_slashes(request.user)
                           : value_of(letter);
  });
}

Result<std::string> place_of(const Stream& stream, const JobRequest& request) {
  if (stream.pattern.empty()) return std::string();  // the default name
  const auto path = expanded(stream.pattern, request, short_value);
  auto place = place_of_stream(path);
  const auto longest = place_of_stream(expanded(stream.pattern, request, long_value));
  if (place && longest) return place;
  return usage_error({path == stream.pattern ? ReasonCode::stream_unusable : ReasonCode::stream_becomes_unusable,
                      {{"option", stream.option},
                       {"pattern", stream.pattern},
                       {"path", path},
                       {"why", reason_of((place ? longest : place).error())}}});
}

bool lies_below(const std::string& folder, const std::string& path) {
  return !folder.empty() && path.size() > folder.size() && path.starts_with(folder) && path[folder.size()] == '/';
}

Status check_below(const Stream& stream, const Reason& what, const std::string& path) {
  if (!lies_below(stream.place, path)) return success();
  return usage_error({ReasonCode::stream_above_path,
                      {{"option", stream.option}, {"pattern", stream.pattern}, {"what", what}, {"path", path}}});
}

}  // namespace

std::string expand_stream_path(const std::string& pattern, const std::function<std::string(char)>& value_of) {
  if (pattern.contains('\\')) {
    auto plain = pattern;
    std::erase(plain, '\\');
    return plain;
  }
  constexpr std::size_t width_max = 10;
  constexpr std::size_t bytes_max = 16u << 10;  // longer than any path; each %x repeats the job's name
  std::string path;
  for (std::size_t at = 0; at < pattern.size() && path.size() < bytes_max; ++at) {
    if (pattern[at] != '%') {
      path += pattern[at];
      continue;
    }
    std::size_t width = 0;
    while (++at < pattern.size() && pattern[at] >= '0' && pattern[at] <= '9')
      width = std::min(width_max, width * 10 + static_cast<std::size_t>(pattern[at] - '0'));
    if (at == pattern.size()) break;
    auto value = pattern[at] == '%' ? "%" : value_of(pattern[at]);
    const bool is_number = value.find_first_not_of("0123456789") == std::string::npos;
    if (is_number && value.size() < width) value.insert(0, width - value.size(), '0');
    path += value;
  }
  return path;
}

std::string stream_value(char letter, const StreamFacts& facts) {
  constexpr const char* no_task = "4294967294";  // Slurm's task number for a job outside an array
  const auto task = facts.job.task;
  switch (letter) {
    case 'j':
    case 'J':
      return std::to_string(slurm_number(facts.job));
    case 'A':
      return std::to_string(facts.job.number);
    case 'a':
      return task < 0 ? no_task : std::to_string(task);
    case 'b':
      return task < 0 ? no_task : std::to_string(task % 10);
    case 'x':
      return without_slashes(facts.name);
    case 'u':
      return without_slashes(facts.user);
    case 'N':
      return facts.node;
    case 'n':
    case 't':
      return "0";
    case 's':
      return "batch";
    default:
      return std::string{'%', letter};
  }
}

std::string expand_stream_path(const std::string& pattern, const StreamFacts& facts) {
  return expand_stream_path(pattern, [&](char letter) { return stream_value(letter, facts); });
}

std::string without_slashes(std::string name) {
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
}

Result<std::string> place_of_stream(const std::string& path) {
  const auto name = std::filesystem::path(path).lexically_normal();
  if (name == "/dev/null") return std::string();
  const auto file = name.filename();
  if (file.empty() || file == "." || file == "..") return usage_error(ReasonCode::stream_is_folder);
  const bool leads_out = name.is_absolute() || *name.begin() == "..";
  const auto place = leads_out ? file.string() : name.string();
  if (auto sound = check_path(place, BundleLimits{}.path_bytes_max); !sound)
    return usage_error({ReasonCode::stream_name_invalid, {{"why", reason_of(sound.error())}}});
  if (is_reserved(place)) return usage_error(ReasonCode::stream_reserved);
  return place;
}

bool is_taken(const std::string& folder, const std::string& place) {
  std::error_code error;
  if (std::filesystem::is_directory(folder + '/' + place, error)) return true;
  for (auto parent = parent_of(place); !parent.empty(); parent = parent_of(parent)) {
    const auto found = std::filesystem::status(folder + '/' + parent, error);
    if (std::filesystem::exists(found) && !std::filesystem::is_directory(found)) return true;
  }
  return false;
}

bool is_one_stream(const JobRequest& request, const JobPayload& payload) {
  if (payload.stdout_path.empty() || payload.stderr_path.empty()) return false;
  const auto file = [&](const std::string& pattern) {
    return std::filesystem::path(expanded(pattern, request, short_value)).lexically_normal();
  };
  return file(payload.stdout_path) == file(payload.stderr_path);
}

Status check_stream_paths(const JobRequest& request, const JobPayload& payload, const StreamOptions& options) {
  Stream streams[] = {{options.out, payload.stdout_path, {}}, {options.err, payload.stderr_path, {}}};
  for (auto& stream : streams) {
    auto place = place_of(stream, request);
    if (!place) return place.error();
    stream.place = std::move(*place);
  }
  for (const auto& stream : streams) {
    for (const auto& result : payload.outputs) {
      const auto glob = Glob::parse(result);
      if (auto apart = glob ? check_below(stream, ReasonCode::the_result, glob->pattern()) : success(); !apart)
        return apart;
    }
    for (const auto& other : streams) {
      if (auto apart = check_below(stream, said(other.option), other.place); !apart) return apart;
    }
  }
  return success();
}

}  // namespace hansa::staging
