// Standard output can be full, closed or a broken pipe. A program that lost its answer must not exit with 0.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <initializer_list>

namespace hansa {

// Opens /dev/null read-only for each closed standard stream. Otherwise a new file could become stdout by accident.
inline void reserve_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) < 0) (void)::open("/dev/null", O_RDONLY);
  }
}

// Call at the end of a main() that prints with stdio. Turns exit code 0 into 1 if the output could not be written.
inline int exit_code_after_output(const char* program, int code) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
  std::fprintf(stderr, "%s: the answer could not be written to standard output: %s\n", program, std::strerror(errno));
  return code == 0 ? 1 : code;
}

}  // namespace hansa
