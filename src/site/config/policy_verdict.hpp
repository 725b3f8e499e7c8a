// Whether a policy fits its site. The start, a reload, `hansad --check` and `hansa policy check` all ask here.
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
    file,       //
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
// The same for the file that `config` names.
Result<JudgedPolicy> judge_site_policy(const SiteConfig& config, uid_t daemon);

// The inventory lists this once the site has had a policy file.
inline constexpr const char* policy_in_inventory = "policy";

// Keeps the rules that are now in force for a start without the file.
void keep_last_policy(const JudgedPolicy& policy, const SiteConfig& config);
std::string last_policy_path(const SiteConfig& config);

}  // namespace hansa
