// The part of a repository's `config` that starts no program and names no other file.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hansa::staging {

inline constexpr std::size_t git_settings_bytes_max = 1u << 20;

struct GitSettings {
  std::string text;
  std::size_t lines_left_out = 0;
};

// Keeps only known harmless settings, and only if they are written without quotes or escapes. So git can't parse the
// result differently than this function did.
GitSettings harmless_git_settings(std::string_view config);

}  // namespace hansa::staging
