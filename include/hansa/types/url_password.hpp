// Passwords inside URLs, as in postgres://ana:secret@db/shop or jdbc:mysql://db/shop?password=secret.
#pragma once

#include <string_view>

namespace hansa {

// Git servers also accept a token in place of the user name, so a long user name in an HTTP URL counts as a password.
inline bool has_url_password(std::string_view text) {
  constexpr std::size_t token_letters_min = 20;
  for (auto at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 1)) {
    const auto authority = text.substr(at + 3, text.find_first_of("/ \t\r\n", at + 3) - (at + 3));
    if (!authority.contains('@')) continue;
    const auto user = authority.substr(0, authority.rfind('@'));
    const auto colon = user.find(':');
    const bool is_http = text.substr(0, at).ends_with("http") || text.substr(0, at).ends_with("https");
    const bool has_password = colon != std::string_view::npos && colon + 1 < user.size();
    if (has_password || (is_http && user.size() >= token_letters_min)) return true;
  }
  return text.contains("://") &&
         (text.contains("?password=") || text.contains("&password=") || text.contains(";password="));
}

}  // namespace hansa
