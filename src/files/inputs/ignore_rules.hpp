// The rules of one .hansaignore, in the syntax of .gitignore.
//
// A line is a pattern; the last one that matches decides, and '!' takes back what an earlier one leaves out. A pattern
// with a '/' before its end counts from the file's own folder, any other one matches a name at any depth. A '/' at the
// end means folders only. `*`, `?` and `[a-z]` match within one name, `**` any number of folders.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::staging {

class IgnoreRules {
 public:
  // Accepts a byte order mark and any line ending. Refuses text that is not UTF-8: its patterns would match nothing.
  static Result<IgnoreRules> parse(std::string_view text);

  // `path` is relative to the rules' folder. True: ignored. False: included by a '!' rule. nullopt: no rule matches.
  std::optional<bool> decide(std::string_view path, bool is_folder) const;

 private:
  struct Rule {
    std::vector<std::string> parts;  // of the pattern, between its slashes
    bool takes = false;
    bool folders_only = false;
    bool any_depth = false;  // the pattern is a single name, which matches at any depth
  };
  static std::optional<Rule> parse_line(std::string_view line);
  static bool matches(const Rule& rule, const std::vector<std::string>& names);

  std::vector<Rule> rules_;
};

}  // namespace hansa::staging
