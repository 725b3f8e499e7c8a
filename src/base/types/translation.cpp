#include "hansa/types/translation.hpp"

#include <algorithm>

namespace hansa {
namespace {

std::span<const Translation> catalogue_in_use;

std::string fill_slots(std::string_view text, std::span<const std::string_view> values) {
  std::string filled;
  for (std::size_t next = 0; !text.empty();) {
    const bool is_numbered = text.size() > 2 && text[0] == '{' && text[2] == '}';
    const auto index = text.starts_with("{}") ? next++
                       : is_numbered          ? static_cast<std::size_t>(text[1] - '1')
                                              : values.size();
    const bool is_slot = index < values.size();
    filled += is_slot ? values[index] : text.substr(0, 1);
    text.remove_prefix(is_slot ? text.find('}') + 1 : 1);
  }
  return filled;
}

}  // namespace

void use_catalogue(std::span<const Translation> catalogue) {
  catalogue_in_use = catalogue;
}

std::string translate(std::string_view source, std::initializer_list<std::string_view> values) {
  const auto found = std::find_if(catalogue_in_use.begin(), catalogue_in_use.end(),
                                  [&](const Translation& each) { return each.english == source; });
  return fill_slots(found == catalogue_in_use.end() ? source : found->other, {values.begin(), values.size()});
}

}  // namespace hansa
