#include "src/files/inputs/appended_names.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace hansa::staging {
namespace {

constexpr std::size_t redirections_max = 1'000;
constexpr std::size_t redirection_bytes_max = 1'024;

std::string first_file_name(std::string_view text) {
  std::string name;
  bool is_quoted = false;
  for (const char c : text.substr(std::min(text.size(), text.find_first_not_of(" \t")), redirection_bytes_max)) {
    if (!is_quoted && std::string_view(" \t\r\n;&|)<>").find(c) != text.npos) break;
    if (c == '"' || c == '\'') {
      is_quoted = !is_quoted;
    } else {
      name += c;
    }
  }
  return name.substr(name.rfind('/') + 1);
}

std::set<std::string> names_behind(std::string_view mark, std::string_view script) {
  std::set<std::string> names;
  auto at = script.find(mark);
  for (std::size_t seen = 0; at != script.npos && seen < redirections_max; ++seen, at = script.find(mark, at + 1)) {
    if (at == 0 || script[at - 1] != '>') names.insert(first_file_name(script.substr(at + mark.size())));
  }
  return names;
}

}  // namespace

std::vector<std::string> appended_names(std::string_view script) {
  auto appended = names_behind(">>", script);
  appended.merge(names_behind("tee -a ", script));
  std::vector<std::string> names;
  std::ranges::set_difference(appended, names_behind(">", script), std::back_inserter(names));
  return names;
}

}  // namespace hansa::staging
