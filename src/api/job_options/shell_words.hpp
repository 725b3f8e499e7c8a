// Splits a shell script into commands and words, well enough to see which files it names. It accepts any input.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/base/text/split.hpp"

namespace hansa::client {

// Words have lost their quotes, but are not expanded. A command in backticks is rewritten as $(command).
struct ShellCommand {
  std::vector<std::string> words;    // "(" or ")" alone: a subshell begins or ends
  std::vector<std::string> read;     // the files after <
  std::vector<std::string> written;  // the files after >
  std::string document;              // the text of a here-document
  bool in_background = false;
  bool is_tested = false;  // && or || tests the command's exit status
};

std::vector<ShellCommand> shell_commands(std::string_view script);

// Where the bracket at `open` is closed; the text's size if it never is.
std::size_t closing_bracket(std::string_view text, std::size_t open);

// Whether `word` is one of `words`, which stand between spaces: " cd ls ".
bool is_among(std::string_view word, std::string_view words);
// The length of the variable name at the beginning of `text`; 0 if there is none.
std::size_t name_length(std::string_view text);

}  // namespace hansa::client
