// The fonts and packages of the system that a watched run used. They can't travel, so a host says which it lacks.
#pragma once

#include <set>
#include <string>

namespace hansa::client {

// Each font, and one file of each folder, with words for what it belongs to: "the package r-cran-mass".
std::set<std::pair<std::string, std::string>> name_system_files(const std::set<std::string>& read);

}  // namespace hansa::client
