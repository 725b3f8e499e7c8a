// Reads the files that hold this site's OpenID Connect client secrets.
#pragma once

#include <algorithm>

#include "messages/config.hpp"
#include "src/base/keys/secret_file.hpp"

namespace hansa {

inline Result<std::string> read_client_secret(const std::string& path,
                                              const std::string& key = "platform.oidc_client_secret_file") {
  if (path.empty()) return std::string();
  const auto line = read_secret_file(path);
  if (!line && line.error().kind == ErrorKind::not_found)
    return not_found({ReasonCode::client_secret_missing, {{"key", key}, {"path", path}}});
  if (!line) return line.error();
  const auto& secret = *line;
  const bool is_ascii = std::all_of(secret.begin(), secret.end(), [](unsigned char c) { return c >= ' ' && c <= '~'; });
  if (is_ascii && !secret.empty() && secret.size() <= 500) return secret;
  return usage_error({ReasonCode::client_secret_invalid, {{"key", key}, {"path", path}}});
}

inline Result<std::string> read_device_client_secret(const std::string& path) {
  return read_client_secret(path, "platform.oidc_device_client_secret_file");
}

}  // namespace hansa
