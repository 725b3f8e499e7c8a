// The ENTRYPOINT of an image. Its config comes from a user, so it is not trusted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

std::vector<std::string> entrypoint_in(std::string_view config_text);

}  // namespace hansa
