#include "src/site/config/time_zone.hpp"

#include <absl/time/time.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "messages/policy.hpp"
#include "src/base/os/find_program.hpp"

namespace hansa {
namespace {

std::string folder_of_zones() {
  const auto folder = from_environment("TZDIR");
  return folder.empty() ? "/usr/share/zoneinfo" : folder;
}

// Rejects paths: the time zone library would open any file, and a policy draft can come in through the API.
bool is_name_of_zone(const std::string& name) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '_' || c == '-' || c == '+';
  };
  return !name.empty() && name.size() <= 64 && name.front() != '/' && name.find("//") == std::string::npos &&
         std::ranges::all_of(name, is_allowed);
}

bool has_file_of_zone(const std::string& name) {
  std::error_code error;
  return std::filesystem::is_regular_file(folder_of_zones() + "/" + name, error);
}

}  // namespace

// The library remembers for ever that a zone was missing. So it is asked only for a file that exists, and a reload
// works once tzdata is installed.
Result<std::vector<OffsetChange>> read_time_zone(const std::string& name) {
  absl::TimeZone zone = absl::UTCTimeZone();
  if (name != "UTC" && !(is_name_of_zone(name) && has_file_of_zone(name) && absl::LoadTimeZone(name, &zone))) {
    if (has_file_of_zone("Europe/Berlin"))
      return usage_error({ReasonCode::time_zone_unknown, {{"zone", name}, {"path", folder_of_zones()}}});
    return usage_error({ReasonCode::time_zones_missing, {{"zone", name}, {"path", folder_of_zones()}}});
  }
  const auto end = absl::FromCivil(absl::CivilYear(2200), absl::UTCTimeZone());
  std::vector<OffsetChange> changes;
  absl::TimeZone::CivilTransition next;
  for (auto at = absl::UnixEpoch(); at < end; at = zone.At(next.to).trans) {
    changes.push_back({{absl::ToUnixMillis(at)}, zone.At(at).offset / 60});
    if (!zone.NextTransition(at, &next) || zone.At(next.to).trans <= at) break;
  }
  return changes;
}

std::string time_zone_of_machine() {
  constexpr std::string_view folder = "zoneinfo/";
  auto name = from_environment("TZ");
  if (name.starts_with(':')) name.erase(0, 1);
  std::error_code error;
  if (name.empty() || name == "/etc/localtime") name = std::filesystem::read_symlink("/etc/localtime", error);
  if (const auto at = name.rfind(folder); at != std::string::npos) name.erase(0, at + folder.size());
  return read_time_zone(name) ? name : "";
}

}  // namespace hansa
