// What people call regions: "cn/east/suzhou" is "Suzhou" in English, and "苏州" in Chinese.
#pragma once

#include <map>
#include <string>

namespace hansa {

// By region, and then by language. Each region has both "en" and "zh".
using RegionTitles = std::map<std::string, std::map<std::string, std::string>>;

}  // namespace hansa
