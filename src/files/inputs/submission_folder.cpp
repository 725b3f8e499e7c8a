#include "src/files/inputs/submission_folder.hpp"

#include <filesystem>

namespace hansa::staging {

bool is_sign_in_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::canonical(path, ignored).native().ends_with("/hansa/logins") ||
         path.ends_with("/hansa/logins");
}

bool is_folder_of_site(const std::string& folder) {
  std::error_code ignored;
  return std::filesystem::exists(folder + "/hansad.toml", ignored) ||
         (std::filesystem::exists(folder + "/journal.db", ignored) &&
          std::filesystem::exists(folder + "/chunks", ignored));
}

bool is_python_environment(const std::string& folder) {
  std::error_code ignored;
  return std::filesystem::exists(folder + "/pyvenv.cfg", ignored) ||
         std::filesystem::exists(folder + "/conda-meta", ignored);
}

std::string why_folder_is_not_sent(const std::string& folder, const std::string& users_home) {
  std::error_code ignored;
  const auto real = std::filesystem::weakly_canonical(folder, ignored);
  const auto home = std::filesystem::weakly_canonical(users_home, ignored);
  if (real == home || real.parent_path() == "/home") return "is a home folder";
  if (real == "/" || home.string().starts_with(real.string() + "/")) return "holds a home folder";
  if (real == "/tmp" || real == "/var/tmp" || real == "/dev/shm") return "is shared by all users";
  return holds_secrets(real.string()) || is_folder_of_site(real) ? "holds keys" : "";
}

InputOptions travel_options(const std::string& folder, const BundleLimits& limits) {
  const auto stays = [folder](const std::string& path, bool is_folder) {
    const auto on_disk = folder + "/" + path;
    return holds_secrets(path) || path.contains(partial_prefix) ||
           (is_folder ? is_folder_of_site(on_disk) || is_python_environment(on_disk) : holds_git_password(on_disk));
  };
  return {.limits = limits, .links = LinkPolicy::keep, .may_share = true, .in_use = true, .stays = stays};
}

}  // namespace hansa::staging
