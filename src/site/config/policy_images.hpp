#pragma once

#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

Status read_images(const toml::table& table, const std::string& file, ImageRules& rules);

}  // namespace hansa::policy_keys
