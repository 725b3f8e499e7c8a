#include "src/clients/command/submit/mount_at_home.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/home_caches.hpp"
#include "src/files/mounts/open_at_home.hpp"

namespace hansa::client {
namespace {

bool is_named_like_cache(const std::filesystem::path& name) {
  const auto words = split_at_any(in_lower_case(name.string()), ".-_ ");
  return !words.empty() && is_among(words.back(), " cache caches ccache ");
}

bool is_cache_path(const std::string& path) {
  const auto home = plain_path(from_environment("HOME"));
  const auto is_in_home = [&](std::string_view cache) { return path_is_within(path, home + "/" + std::string(cache)); };
  const auto is_in_variable = [&](const char* name) { return path_is_within(path, from_environment(name)); };
  const auto variables = {"XDG_CACHE_HOME", "HF_HOME", "HF_HUB_CACHE", "TORCH_HOME"};
  const auto way = std::filesystem::path(path).lexically_relative(home);
  return std::ranges::any_of(staging::caches_in_home, is_in_home) || std::ranges::any_of(variables, is_in_variable) ||
         std::any_of(way.begin(), way.end(), is_named_like_cache) || path_exists(path + "/CACHEDIR.TAG");
}

}  // namespace

void open_at_home(std::vector<MountForm> of_project, const std::vector<MountForm>& added, const SubmitForm& form,
                  nlohmann::ordered_json& job) {
  auto mounts = std::move(of_project);
  std::erase_if(mounts, [](const MountForm& mount) { return mount.source.empty() || !is_cache_path(mount.source); });
  mounts.insert(mounts.end(), added.begin(), added.end());
  std::string lines;
  for (const auto& mount : mounts) {
    const auto real = real_path(mount.source);
    const auto is_protected = [&](const MountForm& typed) {
      return !typed.writable && !typed.source.empty() && path_is_within(real_path(typed.source), real);
    };
    if (mount.writable || std::ranges::any_of(form.only_typed().mounts, is_protected)) continue;
    if (is_utf8(real) && real.find('\n') == real.npos) lines.append(real).push_back('\n');
  }
  if (!lines.empty()) {
    job["environment"][staging::open_at_home_variable] = lines;
  } else if (job.contains("environment")) {
    job["environment"].erase(staging::open_at_home_variable);  // that of the job which submits this one
  }
}

}  // namespace hansa::client
