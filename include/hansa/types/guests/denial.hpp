// What a site denies to jobs of other sites (guests), as a test job found out, and the labels that announce this.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa {

inline constexpr const char* sandbox_label = "hansa:sandbox";       // a guest has only what it is given
inline constexpr std::string_view denial_prefix = "hansa:denies:";  // followed by the name of each denial in force
inline constexpr const char* memory_by_share_label = "hansa:memory-by-share";  // see ResourceRequest

struct GuestDenial {
  std::string name;  // "files"
  Reason what;
  Reason remedy;  // empty: the denial is in force

  bool operator==(const GuestDenial&) const = default;
};

}  // namespace hansa
