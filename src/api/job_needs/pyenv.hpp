// The layout of pyenv, whose shims choose one of the Pythons that a user has installed.
#pragma once

#include <string>

namespace hansa::client {

// The installation of pyenv that this absolute path is, or lies in; else "".
std::string pyenv_root_of(const std::string& path);

// Whether the path is pyenv's root or its folder of versions. Each holds all Pythons, of which a job needs few.
bool holds_all_pythons(const std::string& path);

}  // namespace hansa::client
