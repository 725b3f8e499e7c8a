// Quotes any text so that a shell reads it as one literal word.
#pragma once

#include <string>

namespace hansa {

inline std::string shell_quoted(const std::string& word) {
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

}  // namespace hansa
