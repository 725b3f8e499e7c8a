// The people who call the controller in its tests.
#pragma once

#include "hansa/types/api.hpp"

namespace hansa {

inline const Caller mei{.user = "mei"};
inline const Caller ana{.user = "ana"};

}  // namespace hansa
