// Which machine listens at a Unix socket. In a shared folder, all other machines see the socket as dead.
#pragma once

#include <fcntl.h>

#include <algorithm>
#include <string>

#include "src/base/os/fd.hpp"
#include "src/base/os/machine_name.hpp"

namespace hansa {

// The file beside the socket that holds the name of the listening machine, on one line.
inline std::string machine_file_of(const std::string& socket) {
  return socket + ".host";
}

// The name of the machine that listens at the socket; empty if that is this machine, or unknown.
inline std::string other_machine_of(const std::string& socket) {
  const Fd file(::open(machine_file_of(socket).c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  char text[HOST_NAME_MAX + 1] = {};
  if (::read(file.get(), text, HOST_NAME_MAX) <= 0) return {};
  const std::string name(text, std::ranges::find_if(text, [](char c) { return c <= ' ' || c > '~'; }));
  return name == machine_name() ? "" : name;
}

}  // namespace hansa
