// A program may keep a password in a file of any name, so settings are read before they are proposed as a mount.
#pragma once

#include <string>

namespace hansa::client {

// Whether this is a small file of settings with a password, a token or a private key in it.
bool holds_password(const std::string& file);
bool text_holds_password(const std::string& text, bool is_hidden_file = false);

// Checks only the first thousand files that a mount of the folder would send.
bool has_file_with_password(const std::string& folder);

// Whether this is a start-up file or a setting in the home folder, with a line such as API_KEY=….
bool sets_secret_variable(const std::string& file);

// Whether one of the three checks above finds a secret in this file or folder.
bool has_written_keys(const std::string& path);

}  // namespace hansa::client
