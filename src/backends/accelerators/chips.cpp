#include "src/backends/accelerators/chips.hpp"

#include "hansa/types/letter_case.hpp"
#include "src/os/pattern.hpp"

namespace hansa {
namespace {

// The first group is the chip's name. NVIDIA is last, because Iluvatar has a V100 too.
constexpr std::pair<std::string_view, const char*> chip_patterns[] = {
    {"ascend", "(910[a-d]?|310[bp]?|atlas)([0-9][0-9a-z]*|pro[ab]|premiuma)?"},
    {"hygon", "([kz]100(l|[ _-]?ai)?|bw[0-9]{3,4})"},
    {"amd", "(mi[0-9]{2,3}[ax]?|rx ?[0-9]{4}( ?xtx?)?)"},
    {"gaudi", "(hl-?[0-9]{3})[a-z]?"},
    {"intel", "(max[ _-]?1[0-9]{3}|flex[ _-]?1[47]0|pvc)"},
    {"cambricon", "(mlu[0-9]{3})"},
    {"mthreads", "(s[2-5]000)"},
    {"kunlun", "(p800|r[23]00)"},
    {"enflame", "(s60|gcu)"},
    {"biren", "(br1[0-9]{2})[a-z]?"},
    {"iluvatar", "((bi|mr)[_-]?v?[0-9]{2,3})"},
    {"metax", "((mx)?c[56][0-9]{2})"},
    {"nvidia",
     "(k[248]0|m[46]0|p40?|[pv]100s?|t4|a(2|10g?|16|[34]0|[2-6][05]00)|[ah][18]00|h20|g?h200|g?b[123]00|l(2|4|20|40s?)|"
     "([rg]tx[ _-]?(pro[ _-]?)?a?[0-9]{4}|[1-5]0[5-9]0)( ?(ti|d|ada))?)"}};

}  // namespace

std::optional<Chip> find_chip(const std::string& text, std::string_view vendor) {
  for (const auto& [maker, pattern] : chip_patterns) {
    if (!vendor.empty() && vendor != maker) continue;
    const auto found = find_matches(std::string("[^a-z0-9]") + pattern + "[^a-z0-9]", " " + text + " ", 1);
    if (found.empty()) continue;
    auto name = in_lower_case(found.front());
    std::erase_if(name, [](char c) { return c == ' ' || c == '_' || c == '-'; });
    return Chip{maker, name};
  }
  return std::nullopt;
}

}  // namespace hansa
