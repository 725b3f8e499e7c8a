// The names of the C library's locales.
#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace hansa {

// As the C library files it: "en_US.UTF-8" and "en_US.utf8" are both "en_US.utf8".
inline std::string normal_locale_name(std::string_view name) {
  const auto modifier = std::min(name.find('@'), name.size());
  const auto dot = name.substr(0, modifier).find('.');
  if (dot == std::string_view::npos) return std::string(name);
  std::string normal(name.substr(0, dot + 1));
  for (const unsigned char c : name.substr(dot, modifier - dot)) {
    if (std::isalnum(c) != 0) normal += static_cast<char>(std::tolower(c));
  }
  return normal.append(name.substr(modifier));
}

}  // namespace hansa
