// Decides what may be sent of a submission folder whose files the user did not select by hand.
#pragma once

#include <string>
#include <string_view>

#include "src/files/inputs/credentials.hpp"
#include "src/files/inputs/find_inputs.hpp"

namespace hansa::staging {

// While a result is being written, it has a temporary name with this prefix.
inline constexpr std::string_view partial_prefix = ".hansa-part-";

// Whether the path leads to the credentials of `hansa login`. That file is never sent, even if the user names it.
bool is_sign_in_file(const std::string& path);

bool is_folder_of_site(const std::string& folder);

bool is_python_environment(const std::string& folder);

// Why this folder must not be sent at all, such as "is a home folder". Empty if it may be sent.
std::string why_folder_is_not_sent(const std::string& folder, const std::string& users_home);

// Options that leave out secrets, a site's files, links that lead outside, and Python environments (sent as volumes).
InputOptions travel_options(const std::string& folder, const BundleLimits& limits);

}  // namespace hansa::staging
