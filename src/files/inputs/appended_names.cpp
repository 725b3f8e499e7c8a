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
  const auto own = name.substr(name.rfind('/') + 1);
  if (own.find_first_of("*?") == std::string::npos) return own;
  return name.starts_with("./") ? name.substr(2) : name;
}

// For "$OUT" or "${OUT}", the name that the script's first "OUT=" gives. Any other name is returned as it is.
std::string with_variable_replaced(const std::string& name, std::string_view script) {
  if (!name.starts_with('$')) return name;
  const auto assignment = (name.starts_with("${") ? name.substr(2, name.size() - 3) : name.substr(1)) + "=";
  for (auto at = script.find(assignment); at != script.npos; at = script.find(assignment, at + 1)) {
    if (at == 0 || std::string_view(" \t\n;").contains(script[at - 1]))
      return first_file_name(script.substr(at + assignment.size()));
  }
  return name;
}

std::set<std::string> names_behind(std::string_view mark, std::string_view script) {
  std::set<std::string> words;
  auto at = script.find(mark);
  for (std::size_t seen = 0; at != script.npos && seen < redirections_max; ++seen, at = script.find(mark, at + 1)) {
    if (at == 0 || script[at - 1] != '>') words.insert(first_file_name(script.substr(at + mark.size())));
  }
  std::set<std::string> names;
  for (const auto& word : words) names.insert(with_variable_replaced(word, script));
  return names;
}

}  // namespace

std::vector<std::string> extended_names(std::string_view script) {
  auto names = names_behind(">>", script);
  names.merge(names_behind("tee -a ", script));
  names.merge(names_behind("tee --append ", script));
  return {names.begin(), names.end()};
}

std::vector<std::string> appended_names(std::string_view script) {
  std::vector<std::string> names;
  std::ranges::set_difference(extended_names(script), names_behind(">", script), std::back_inserter(names));
  return names;
}

}  // namespace hansa::staging
