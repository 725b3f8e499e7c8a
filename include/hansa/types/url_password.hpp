// Passwords inside URLs, as in postgres://ana:secret@db/shop.
#pragma once

#include <string_view>

namespace hansa {

// Servers of code also take a token in the place of the user's name, so a long name in an HTTP URL counts too.
inline bool has_url_password(std::string_view text) {
  constexpr std::size_t token_letters_min = 20;
  for (auto at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 1)) {
    auto authority = text.substr(at + 3);
    authority = authority.substr(0, authority.find_first_of("/ \t\r\n"));
    if (authority.find('@') == std::string_view::npos) continue;
    const auto user = authority.substr(0, authority.rfind('@'));
    const auto colon = user.find(':');
    const bool is_http = text.substr(0, at).ends_with("http") || text.substr(0, at).ends_with("https");
    const bool has_password = colon != std::string_view::npos && colon + 1 < user.size();
    if (has_password || (is_http && user.size() >= token_letters_min)) return true;
  }
  return false;
}

}  // namespace hansa
