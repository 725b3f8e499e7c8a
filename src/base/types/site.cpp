#include "hansa/types/site.hpp"

#include "hansa/types/utf8.hpp"

namespace hansa {

bool within_region(std::string_view path, std::string_view region) {
  if (region.empty()) return true;
  return path.starts_with(region) && (path.size() == region.size() || path[region.size()] == '/');
}

std::string contact_of(const SiteRecord& record) {
  constexpr std::size_t contact_bytes_max = 120;
  for (const auto& label : record.labels) {
    if (!label.starts_with(contact_label)) continue;
    std::string contact(cut_to_bytes(label.substr(contact_label.size()), contact_bytes_max));
    std::erase_if(contact, [](unsigned char c) { return c < ' '; });
    return contact;
  }
  return {};
}

}  // namespace hansa
