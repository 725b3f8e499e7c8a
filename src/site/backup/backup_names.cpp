#include "src/site/backup/backup_names.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <filesystem>
#include <optional>

namespace hansa {
namespace {

constexpr const char* dated_ending = "-%Y%m%dT%H%M%SZ.backup";

std::optional<DatedBackup> dated(const std::filesystem::path& path) {
  const auto name = path.filename().string();
  const auto dash = name.rfind('-');
  std::tm parts{};
  if (dash == name.npos || ::strptime(name.c_str() + dash, dated_ending, &parts) == nullptr) return std::nullopt;
  const DatedBackup backup{name.substr(0, dash), WallTime{::timegm(&parts) * 1'000}, path.string()};
  return backup_name(backup.site, backup.made) == name ? std::optional(backup) : std::nullopt;
}

}  // namespace

std::string backup_name(const std::string& site, WallTime made) {
  const std::time_t at = made.unix_ms / 1'000;
  std::tm parts{};
  std::array<char, 40> ending{};
  std::strftime(ending.data(), ending.size(), dated_ending, ::gmtime_r(&at, &parts));
  return site + ending.data();
}

std::string shared_files_in(const std::string& folder, const std::string& site) {
  return std::filesystem::path(folder) / (site + ".files");
}

std::vector<DatedBackup> backups_in(const std::string& folder, const std::string& site) {
  std::vector<DatedBackup> found;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end; at.increment(failed)) {
    if (const auto backup = dated(at->path()); backup && (site.empty() || backup->site == site))
      found.push_back(*backup);
  }
  std::ranges::sort(found, {}, &DatedBackup::made);
  return found;
}

std::vector<DatedBackup> surplus_backups(std::vector<DatedBackup> oldest_first, WallTime now, std::uint32_t keep_days) {
  constexpr std::size_t newest_kept = 6;
  constexpr std::int64_t hour_ms = 3'600'000, day_ms = 24 * hour_ms;
  std::erase_if(oldest_first, [&](const DatedBackup& backup) { return backup.made > now; });
  std::vector<DatedBackup> surplus;
  for (std::size_t i = 0; i + newest_kept < oldest_first.size(); ++i) {
    const auto made = oldest_first[i].made.unix_ms;
    const auto age = now.unix_ms - made;
    const auto span = age <= day_ms ? hour_ms : day_ms;
    const bool is_first = i == 0 || oldest_first[i - 1].made.unix_ms / span != made / span;
    if (!is_first || age > keep_days * day_ms) surplus.push_back(oldest_first[i]);
  }
  return surplus;
}

}  // namespace hansa
