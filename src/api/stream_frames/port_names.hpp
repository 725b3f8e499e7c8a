// The names of a job's ports, as --port lists them: "web,board".
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace hansa::streams {

inline bool is_port_name(std::string_view name) {
  return !name.empty() && name.size() <= 16 && name.front() >= 'a' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos;
}

inline bool is_port_number(std::string_view text) {
  return !text.empty() && text.front() != '0' && text.find_first_not_of("0123456789") == text.npos &&
         (text.size() < 5 || (text.size() == 5 && text <= "65535"));
}

inline std::vector<std::string> port_names_in(std::string_view list) {
  std::vector<std::string> names;
  for (std::size_t at = 0; at <= list.size(); at += names.back().size() + 1) {
    const auto name = list.substr(at, list.find(',', at) - at);
    if (!is_port_name(name) || names.size() == 8) return {};
    names.emplace_back(name);
  }
  return names;
}

// The variable that tells a job the port's number. The same name plus "_SOCKET" holds the path of the port's socket.
inline std::string variable_of_port(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(), [](char c) { return c >= 'a' ? c - 'a' + 'A' : c; });
  return "HANSA_PORT_" + name;
}

}  // namespace hansa::streams
