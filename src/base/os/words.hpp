// Arguments and environments as exec takes them.
#pragma once

#include <string>
#include <vector>

namespace hansa {

// The pointers stay valid only while `texts` is unchanged.
inline std::vector<char*> c_strings(const std::vector<std::string>& texts) {
  std::vector<char*> list;
  list.reserve(texts.size() + 1);
  for (const auto& text : texts) list.push_back(const_cast<char*>(text.c_str()));
  list.push_back(nullptr);
  return list;
}

}  // namespace hansa
