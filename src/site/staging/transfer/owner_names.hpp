// A host keeps the origins behind a centre apart by name_of_owner(), but it talks to the centre.
#pragma once

#include "hansa/types/ids.hpp"

namespace hansa::staging {

inline bool is_behind_centre(const SiteName& owner) {
  return owner.value.contains('.');
}

// The peer through which an owner is reached: its centre, or else the owner itself.
inline SiteName peer_of_owner(const SiteName& owner) {
  return {owner.value.substr(0, owner.value.find('.'))};
}

}  // namespace hansa::staging
