// A shell script as commands and words, well enough to see which files it names. Any bytes give an answer.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/base/text/split.hpp"

namespace hansa::client {

// Words are without their quotes, and not expanded. `a` is written as $(a).
struct ShellCommand {
  std::vector<std::string> words;    // "(" or ")" alone: a subshell begins or ends
  std::vector<std::string> read;     // after <
  std::vector<std::string> written;  // after >
  std::string document;              // after <<
  bool in_background = false;
  bool is_tested = false;  // by && or ||
};

std::vector<ShellCommand> shell_commands(std::string_view script);

// Where the bracket at `open` is closed; the text's size if it never is.
std::size_t closing_bracket(std::string_view text, std::size_t open);

// Whether `word` is one of `words`, which stand between spaces: " cd ls ".
bool is_among(std::string_view word, std::string_view words);
// Of the variable's name at the beginning of `text`.
std::size_t name_length(std::string_view text);

}  // namespace hansa::client
