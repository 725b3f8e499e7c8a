#include "src/bin/hansad/active_policy.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "src/config/policy_file.hpp"

namespace hansa {
namespace {

Result<std::shared_ptr<const Policy>> read_for(const std::string& text, const std::string& name,
                                               const SiteConfig& config) {
  auto rules = parse_policy(text, name, config.billing.utc_offset_minutes);
  if (!rules) return rules.error();
  if (auto fits = check_policy(*rules, config.pools, geteuid() == 0); !fits) {
    return Error{fits.error().kind, name + ": " + fits.error().text};
  }
  return make_policy(std::move(*rules));
}

}  // namespace

Result<LoadedPolicy> ActivePolicy::load(const SiteConfig& config) const {
  const std::lock_guard lock(mutex_);
  LoadedPolicy loaded{.policy = nullptr, .shown = {.path = config.policy, .text = ""}};
  std::error_code error;
  if (!std::filesystem::exists(config.policy, error)) {
    if (!in_force_.has_file) return loaded;
    return not_found("the policy file " + config.policy +
                     " is missing: restore it, or create an empty one to accept every guest");
  }
  std::ifstream file(config.policy, std::ios::binary);
  loaded.has_file = true;
  loaded.shown.text = std::string{std::istreambuf_iterator<char>(file), {}};
  if (!file)
    return internal_error("can't read the policy file " + config.policy + ": give hansad permission to read it");
  auto policy = read_for(loaded.shown.text, config.policy, config);
  if (!policy) return policy.error();
  loaded.policy = std::move(*policy);
  return loaded;
}

void ActivePolicy::take_up(LoadedPolicy loaded) {
  const std::lock_guard lock(mutex_);
  in_force_ = std::move(loaded);
}

std::shared_ptr<const Policy> ActivePolicy::policy() const {
  const std::lock_guard lock(mutex_);
  return in_force_.policy;
}

PolicyAccess ActivePolicy::access(const SiteConfig& config) const {
  return {.read = [config](const std::string& text) { return read_for(text, "the draft", config); },
          .show =
              [this] {
                const std::lock_guard lock(mutex_);
                return in_force_.shown;
              }};
}

}  // namespace hansa
