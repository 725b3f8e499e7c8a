// Which files may hold keys or passwords. docs/users/credentials.md says what becomes of them.
#pragma once

#include <string>
#include <string_view>

namespace hansa::staging {

// Judges by the name alone, with the list in src/python/hansa/credential_names.txt. The path may be relative.
bool holds_secrets(std::string_view path);

// Whether this is a file of a git repository in which a remote's password or token is written down.
bool holds_git_password(const std::string& file);

}  // namespace hansa::staging
