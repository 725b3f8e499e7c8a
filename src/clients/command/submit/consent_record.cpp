#include "src/clients/command/submit/consent_record.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/clients/command/submit/mount_groups.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

// Only a small folder is searched for passwords, because a folder of data is too large to read at each submission.
bool may_be_settings(const std::string& path) {
  constexpr std::uint64_t bytes_max = 16U << 20, files_max = 200;
  return !holds_more_than(path, bytes_max, files_max);
}

nlohmann::json content_of_record(const std::string& path) {
  constexpr std::size_t bytes_max = 16U << 20;
  const auto text = staging::read_file(path, bytes_max);
  return nlohmann::json::parse(text ? text_of_file(*text) : "", nullptr, false);
}

}  // namespace

bool covers(const Consent& consent, const std::string& real, bool is_written) {
  return std::ranges::any_of(
      consent, [&](const auto& given) { return path_is_within(real, given.first) && (given.second || !is_written); });
}

bool ConsentRecord::exists() const {
  return content_of_record(path_).is_object();
}

Consent ConsentRecord::as_given() const {
  Consent consent;
  const auto paths = object_of(content_of_record(path_), "is_writable");
  for (const auto& entry : paths.items()) {
    if (entry.value().is_boolean()) consent[entry.key()] = entry.value().get<bool>();
  }
  return consent;
}

std::set<std::string> ConsentRecord::settings_with_new_keys() const {
  std::set<std::string> paths;
  for (const auto& path : list_of(content_of_record(path_), "had_no_keys")) {
    if (path.is_string() && has_written_keys(path.get<std::string>())) paths.insert(path.get<std::string>());
  }
  return paths;
}

Consent ConsentRecord::in_force() const {
  auto consent = as_given();
  for (const auto& path : settings_with_new_keys()) consent.erase(path);
  return consent;
}

Status ConsentRecord::add(const Consent& agreed, const std::string& project) const {
  auto consent = in_force();
  for (const auto& [path, is_written] : agreed) consent[path] |= is_written;
  nlohmann::json record{{"project", shown_as_utf8(project)}, {"is_writable", consent}};
  auto had_no_keys = settings_with_new_keys();
  for (const auto& [path, is_written] : consent) {
    had_no_keys.erase(path);
    if (!is_written && may_be_settings(path) && !has_written_keys(path)) had_no_keys.insert(path);
  }
  record["had_no_keys"] = had_no_keys;
  return write_record(path_, record.dump(2));
}

bool ConsentRecord::remove() const {
  return ::unlink(path_.c_str()) == 0;
}

bool has_keys(const std::string& path) {
  return staging::holds_secrets(path) || (may_be_settings(path) && has_written_keys(path));
}

Status write_record(const std::string& path, const std::string& text) {
  if (auto made = staging::make_folder(staging::parent_of(path)); !made) return made.error();
  if (replace_file(path, text + "\n", {.draft = Draft::unique})) return success();
  return refusal(tr("{} can't be written: {}", staging::in_quotes(path), staging::errno_text(errno)));
}

}  // namespace hansa::client
