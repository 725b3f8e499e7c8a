#include "src/clients/command/shared/terminal.hpp"

#include <unistd.h>

#include <cctype>
#include <cstdio>

#include "src/clients/command/text/output.hpp"

namespace hansa::client {

bool is_at_terminal() {
  return ::isatty(STDIN_FILENO) != 0 && (::isatty(STDERR_FILENO) != 0 || ::isatty(STDOUT_FILENO) != 0);
}

// It reads the whole line, so that the shell does not take the rest of a long answer as a command.
bool reads_yes() {
  std::string answer;
  for (int byte = std::getchar(); byte != EOF && byte != '\n'; byte = std::getchar()) {
    if (std::isspace(byte) == 0) answer += static_cast<char>(std::tolower(byte));
  }
  return answer == "y" || answer == "yes" || answer == "是";
}

bool agrees_to(const std::string& consequences) {
  auto* screen = ::isatty(STDERR_FILENO) != 0 ? stderr : stdout;
  flush_output();
  std::fputs((consequences + "\n" + tr("This can't be undone. Go on? [y/N] ")).c_str(), screen);
  std::fflush(screen);
  const bool agrees = reads_yes();
  if (std::feof(stdin) != 0) std::fputs("\n", screen);
  return agrees;
}

}  // namespace hansa::client
