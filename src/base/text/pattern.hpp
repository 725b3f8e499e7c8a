// The C library's extended regular expressions, for patterns that are constants of the program.
#pragma once

#include <regex.h>

#include <string>
#include <vector>

namespace hansa {

// Returns the capture group `group` of each match. Letter case is ignored, and no match spans lines.
inline std::vector<std::string> find_matches(const std::string& pattern, const std::string& text, std::size_t group) {
  std::vector<std::string> found;
  regex_t compiled;
  if (::regcomp(&compiled, pattern.c_str(), REG_EXTENDED | REG_ICASE | REG_NEWLINE) != 0) return found;
  std::vector<regmatch_t> match(group + 1);
  const char* rest = text.c_str();
  while (::regexec(&compiled, rest, match.size(), match.data(), found.empty() ? 0 : REG_NOTBOL) == 0 &&
         match[0].rm_eo > 0) {
    found.emplace_back(rest + match[group].rm_so, rest + match[group].rm_eo);
    rest += match[0].rm_eo;
  }
  ::regfree(&compiled);
  return found;
}

}  // namespace hansa
