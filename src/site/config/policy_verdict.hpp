// Checks a policy against its site. The start, a reload, `hansad --check` and `hansa policy check` all use this.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "src/scheduling/policy/rules.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

struct JudgedPolicy {
  enum class Source : std::uint8_t {
    none,       // the site has never had a policy file
    file,       // the policy file was read
    last_copy,  // the file is missing, and these are the rules that were last in force
  };

  Source source = Source::none;
  std::string text;
  PolicyRules rules;
  std::vector<Reason> warnings;
};

// `name` is what messages call the text, and `daemon` is the user that runs hansad.
//
// A pool that the site lacks is a mistake if hansad.toml declares the pools. If a cluster defines them, it is a
// warning, because the site must start after a partition was retired.
Result<JudgedPolicy> judge_policy(std::string text, const std::string& name, const SiteConfig& config, uid_t daemon);
// Calls judge_policy() for the file that `config` names, or for the last copy if that file is missing.
Result<JudgedPolicy> judge_site_policy(const SiteConfig& config, uid_t daemon);

// The inventory has an entry of this name once the site has had a policy file.
inline constexpr const char* policy_in_inventory = "policy";

// Saves a copy of the rules in force, which a later start uses if the policy file is missing.
void keep_last_policy(const JudgedPolicy& policy, const SiteConfig& config);
std::string last_policy_path(const SiteConfig& config);

}  // namespace hansa
