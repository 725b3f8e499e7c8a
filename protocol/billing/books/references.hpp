// Compares payment references as people type them: "ＰＯ－１２" and "po-12" are the same.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

namespace hansa::billing {

// Ignores character width, and the case of Latin-1, Greek and Cyrillic letters.
bool is_same_reference(std::string_view a, std::string_view b);

// An exact match is preferred, because older records may differ only in case.
template <class Record>
auto find_reference(const std::map<std::string, Record>& records, const std::string& reference) {
  if (records.contains(reference)) return records.find(reference);
  return std::ranges::find_if(records, [&](const auto& each) { return is_same_reference(each.first, reference); });
}

}  // namespace hansa::billing
