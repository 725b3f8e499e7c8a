#include "protocol/billing/books/references.hpp"

#include <bit>

namespace hansa::billing {
namespace {

struct FoldedRange {
  char32_t first;
  char32_t last;
  char32_t to;
};

// Full-width forms are folded first, so that the later ranges lower their capitals too.
constexpr FoldedRange folded_ranges[] = {{U'！', U'～', U'!'}, {0x3000, 0x3000, U' '}, {U'￥', U'￥', U'¥'},
                                         {U'A', U'Z', U'a'},   {U'À', U'Ö', U'à'},     {U'Ø', U'Þ', U'ø'},
                                         {U'Α', U'Ω', U'α'},   {U'А', U'Я', U'а'}};

char32_t take_folded(std::string_view& text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const auto ones = std::countl_one(lead);
  const auto size = std::clamp<std::size_t>(ones, 1, text.size());
  char32_t letter = lead & (0x7Fu >> ones);
  for (const unsigned char next : text.substr(1, size - 1)) letter = letter << 6 | (next & 0x3Fu);
  text.remove_prefix(size);
  for (const auto& range : folded_ranges) {
    if (letter >= range.first && letter <= range.last) letter = letter - range.first + range.to;
  }
  return letter;
}

}  // namespace

bool is_same_reference(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    if (take_folded(a) != take_folded(b)) return false;
  }
  return a.empty() && b.empty();
}

}  // namespace hansa::billing
