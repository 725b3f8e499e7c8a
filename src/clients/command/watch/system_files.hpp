// The fonts and packages of the system that a watched run used. They can't travel, so a host must have them.
#pragma once

#include <set>
#include <string>

namespace hansa::client {

// Returns pairs of a description, such as "the package r-cran-mass", and the path of a file of it.
std::set<std::pair<std::string, std::string>> name_system_files(const std::set<std::string>& read);

}  // namespace hansa::client
