// Slurm's generic resources, as sinfo, squeue and sacct print them.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string_view>
#include <vector>

namespace hansa::slurm {

inline bool is_accelerator(std::string_view word) {
  constexpr std::array<std::string_view, 7> accelerator_words{"gpu", "npu", "dcu", "mlu", "xpu", "gcu", "tpu"};
  return std::find(accelerator_words.begin(), accelerator_words.end(), word) != accelerator_words.end();
}

// Commas within parentheses belong to their item: "gpu:a100:8(S:0,1),craynetwork:4".
inline std::vector<std::string_view> split_items(std::string_view text) {
  std::vector<std::string_view> items;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t at = 0; at <= text.size(); ++at) {
    if (at < text.size() && (text[at] == '(' || text[at] == '[')) ++depth;
    if (at < text.size() && (text[at] == ')' || text[at] == ']')) --depth;
    if (at < text.size() && (text[at] != ',' || depth > 0)) continue;
    if (at > begin) items.push_back(text.substr(begin, at - begin));
    begin = at + 1;
  }
  return items;
}

// One generic resource, such as "gpu:a100:8(S:0-1)", "gpu:8", "gpu:a100=2" or "gpu".
struct Gres {
  std::string_view name, type;
  std::uint32_t count = 1;
  bool has_count = false;
};
inline Gres parse_gres(std::string_view item) {
  item = item.substr(0, item.find('('));
  Gres gres{.name = item.substr(0, item.find_first_of(":=")), .type = {}};
  auto rest = item.substr(gres.name.size());
  while (!rest.empty()) {
    rest.remove_prefix(1);
    const auto word = rest.substr(0, rest.find_first_of(":="));
    rest.remove_prefix(word.size());
    const bool is_count = !word.empty() && word.find_first_not_of("0123456789") == word.npos;
    // A model may be all digits ("gpu:910:8"); the count comes last.
    if (is_count && rest.empty()) {
      gres.count = 0;
      gres.has_count = std::from_chars(word.data(), word.data() + word.size(), gres.count).ec == std::errc{};
    } else {
      gres.type = word;
    }
  }
  return gres;
}

}  // namespace hansa::slurm
