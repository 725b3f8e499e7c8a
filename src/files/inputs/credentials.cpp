#include "src/files/inputs/credentials.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/url_password.hpp"
#include "src/files/files.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view credential_names[] = {
#include "credential_names.inc"
};

// Whether this git file may contain a remote's URL. Older versions of git also write a clone's URL into the reflogs.
bool may_name_remotes(std::string_view file) {
  const auto repository = file.find("/.git/");
  if (repository == std::string_view::npos) return file.ends_with("/.gitmodules");
  return file.ends_with("/config") || file.ends_with("/config.worktree") ||
         file.find("/logs/", repository) != std::string_view::npos;
}

}  // namespace

bool holds_secrets(std::string_view path) {
  auto framed = "/" + std::string(path) + "/";
  for (const auto name : credential_names) {
    if (!name.starts_with('!')) continue;
    if (const auto at = framed.find(name.substr(1)); at != std::string::npos) framed.replace(at, name.size() - 1, "/");
  }
  return std::ranges::any_of(credential_names, [&](auto name) { return framed.contains(name); });
}

// Also looks for "authorization:", because CI services store their token in git's setting http.extraHeader.
bool holds_git_password(const std::string& file) {
  constexpr std::size_t bytes_max = 1u << 20;
  std::error_code error;
  if (!may_name_remotes(file) || !std::filesystem::is_regular_file(file, error)) return false;
  const auto text = read_file(file, bytes_max);
  return text && (has_url_password(*text) || in_lower_case(*text).contains("authorization:"));
}

}  // namespace hansa::staging
