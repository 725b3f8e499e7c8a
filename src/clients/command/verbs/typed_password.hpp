// What hansa login asks of a person: at a terminal, or line by line from standard input.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <cstring>

#include "hansa/types/utf8.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

inline std::string typed_line() {
  char bytes[1'024] = {};
  if (std::fgets(bytes, sizeof bytes, stdin) == nullptr) return {};
  const std::string line(bytes, std::strcspn(bytes, "\r\n"));
  return line.starts_with("\xEF\xBB\xBF") ? line.substr(3) : line;
}

inline Result<std::string> typed_password(const std::string& prompt) {
  const char* hidden = ::isatty(STDIN_FILENO) != 0 ? ::getpass(prompt.c_str()) : nullptr;
  auto password = hidden != nullptr ? std::string(hidden) : typed_line();
  if (password.empty() || utf8_length(password) != password.size())
    return usage_error(tr("type the password, or give it on standard input as a line of UTF-8"));
  return password;
}

inline Result<std::string> typed_new_password() {
  auto password = typed_password(tr("New password: "));
  if (!password || ::isatty(STDIN_FILENO) == 0) return password;
  const auto again = typed_password(tr("Repeat the password: "));
  if (again && *again == *password) return password;
  return usage_error(tr("the two passwords differ"));
}

}  // namespace hansa::client
