// Fills the site's PersistentVolumeClaim from a pod. A volume is a folder with `files` and, once complete, `whole`.
#pragma once

#include <string>

#include "hansa/types/result.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {

// `fills` and `removes` are space-separated volume names. The daemon serves each of `fills` under its index there.
Status fill_claim(Channel& channel, const std::string& claim, const std::string& fills, const std::string& removes);

bool has_only_whole_volumes(const std::string& claim);

}  // namespace hansa::kubernetes
