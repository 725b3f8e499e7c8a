// What may travel of a folder that its user did not pack by hand.
#pragma once

#include <string>
#include <string_view>

#include "src/files/inputs/credentials.hpp"
#include "src/files/inputs/find_inputs.hpp"

namespace hansa::staging {

// A result has a name that begins so until it is whole.
inline constexpr std::string_view partial_prefix = ".hansa-part-";

// Whether the path on this machine leads to the file of `hansa login`. That stays even where its user names the files.
bool is_sign_in_file(const std::string& path);

// It holds the settings or the state of a site of Hansa.
bool is_folder_of_site(const std::string& folder);

// A venv or a conda environment.
bool is_python_environment(const std::string& folder);

// Why nothing of this folder travels: "is a home folder". Empty when it may.
std::string why_folder_stays(const std::string& folder, const std::string& users_home);

// No secrets, no files of a site, no links that lead outside, and no Python environment: that travels as a volume.
InputOptions travel_options(const std::string& folder, const BundleLimits& limits);

}  // namespace hansa::staging
