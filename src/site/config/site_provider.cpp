#include "src/site/config/site_provider.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/locale_name.hpp"
#include "src/base/text/split.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_view.hpp"

namespace hansa {
namespace {

std::optional<std::string> after_prefix(const std::string& text, std::string_view prefix) {
  return text.starts_with(prefix) ? std::optional(text.substr(prefix.size())) : std::nullopt;
}

std::string rules_of_zone(const std::filesystem::path& file) {
  std::error_code error;
  return read_file_at(AT_FDCWD, std::filesystem::canonical(file, error).c_str()).value_or("");
}

// A container may have the rules of its machine's zone mounted over the file that is named UTC.
bool can_name_other_zone(const std::string& name) {
  return !name.ends_with("UTC") && !name.starts_with("posix") && name != "localtime";
}

bool has_mode(const std::filesystem::path& path, mode_t bits) {
  struct stat facts {};
  return ::stat(path.c_str(), &facts) == 0 && (facts.st_mode & bits) == bits;
}

// Whether every account may reach and read the path in a guest's root. Peers ask, so nothing else may show.
bool is_open_to_guests(const std::filesystem::path& path, mode_t bits) {
  std::error_code error;
  const auto real = std::filesystem::canonical(path, error);
  const auto holds_it = [&](const char* folder) { return path_is_within(real.native(), folder); };
  if (error || std::ranges::none_of(guest_system_folders, holds_it)) return false;
  for (auto folder = real.parent_path(); folder.has_relative_path(); folder = folder.parent_path()) {
    if (!has_mode(folder, S_IXOTH)) return false;
  }
  return has_mode(real, bits);
}

}  // namespace

std::string zone_of_file(const std::string& localtime, const std::string& zones) {
  const auto rules = rules_of_zone(localtime);
  if (rules.empty() || rules.ends_with("\nUTC0\n")) return "UTC";
  const auto names_it = [&](const std::string& name) {
    return can_name_other_zone(name) && rules_of_zone(zones + name) == rules;
  };
  constexpr std::string_view folder = "zoneinfo/";
  std::error_code error;
  const std::string link = std::filesystem::read_symlink(localtime, error);
  if (const auto at = link.rfind(folder); at != std::string::npos && names_it(link.substr(at + folder.size())))
    return link.substr(at + folder.size());
  // A link is an older name, which some hosts don't install.
  for (std::filesystem::recursive_directory_iterator each(zones, error), end; each != end; each.increment(error)) {
    auto name = each->path().native().substr(zones.size());
    if (!each->is_symlink(error) && each->file_size(error) == rules.size() && names_it(name)) return name;
  }
  return unnamed_zone;
}

SystemSurvey survey_this_machine() {
  SystemSurvey survey{.is_local = true, .time_zone = zone_of_file("/etc/localtime", zones_folder)};
  for (const auto& name : split(printed_by({"/usr/bin/locale", "-a"}, std::chrono::seconds(30)).value_or(""), '\n'))
    survey.locales.insert(normal_locale_name(name));
  return survey;
}

SiteProvider::SiteProvider(SystemSurvey survey, const std::vector<std::string>& labels) : survey_(std::move(survey)) {
  for (const auto& label : labels) {
    if (const auto name = after_prefix(label, locale_prefix)) survey_.locales.insert(normal_locale_name(*name));
    if (const auto path = after_prefix(label, path_prefix)) declared_paths_.push_back(*path);
  }
}

std::string SiteProvider::first_lacking(const std::vector<std::string>& provisions) const {
  if (provisions.size() > provisions_max) return provisions[provisions_max];
  std::set<std::string> open_folders;
  const auto found = std::ranges::find_if(provisions, [&](const auto& each) { return !provides(each, open_folders); });
  return found == provisions.end() ? "" : *found;
}

bool SiteProvider::provides(const std::string& provision, std::set<std::string>& open_folders) const {
  if (const auto name = after_prefix(provision, locale_prefix)) return survey_.locales.contains(*name);
  if (const auto name = after_prefix(provision, no_locale_prefix)) return !survey_.locales.contains(*name);
  if (const auto name = after_prefix(provision, zone_prefix))
    return *name != unnamed_zone && has_path(zones_folder + *name, open_folders);
  const auto path = after_prefix(provision, path_prefix);
  return path && has_path(*path, open_folders);
}

bool SiteProvider::has_path(const std::string& path, std::set<std::string>& open_folders) const {
  const std::filesystem::path file(path);
  if (!path.starts_with("/usr/") || path.contains('\0') || file.lexically_normal() != file) return false;
  if (std::ranges::any_of(declared_paths_, [&](const auto& folder) { return path_is_within(path, folder); }))
    return true;
  const auto folder = file.parent_path();
  if (!survey_.is_local || !(open_folders.contains(folder) || is_open_to_guests(folder, S_IXOTH))) return false;
  open_folders.insert(folder);
  struct stat facts {};
  if (::lstat(path.c_str(), &facts) != 0) return false;
  return S_ISLNK(facts.st_mode) ? is_open_to_guests(file, S_IROTH) : (facts.st_mode & S_IROTH) != 0;
}

}  // namespace hansa
