// The file that platform.oidc_client_secret_file names.
#pragma once

#include <algorithm>

#include "src/identity/secret_file.hpp"

namespace hansa {

// Empty without a path.
inline Result<std::string> read_client_secret(const std::string& path) {
  if (path.empty()) return std::string();
  const std::string key = "platform.oidc_client_secret_file: ";
  const auto line = read_secret_file(path);
  if (!line && line.error().kind == ErrorKind::not_found) return not_found(key + "there is no file " + path);
  if (!line) return line.error();
  const auto& secret = *line;
  const bool is_ascii = std::all_of(secret.begin(), secret.end(), [](unsigned char c) { return c >= ' ' && c <= '~'; });
  if (is_ascii && !secret.empty() && secret.size() <= 500) return secret;
  return usage_error(key + "the first line of " + path +
                     " must be the secret: 1 to 500 ASCII characters, saved as UTF-8");
}

}  // namespace hansa
