// The volumes in the site's claim, from inside a pod. Each has a folder with `files`, and then the mark `whole`.
#pragma once

#include <string>

#include "hansa/types/result.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {

// Both lists are names with spaces between them. The other side serves `fills` by their numbers.
Status fill_claim(Channel& channel, const std::string& claim, const std::string& fills, const std::string& removes);

bool has_only_whole_volumes(const std::string& claim);

}  // namespace hansa::kubernetes
