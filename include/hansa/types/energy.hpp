// Energy: what a run is estimated to draw and to emit, from the watts of its pool and the carbon of its site's power.
#pragma once

#include "hansa/types/fields.hpp"

namespace hansa {

struct Energy {
  double kwh = 0;  // 0: the pool's power is not configured
  double co2_kg = 0;
  bool knows_co2 = false;  // the site states the carbon intensity of its power, which may be zero

  Energy times(double factor) const { return {kwh * factor, co2_kg * factor, knows_co2}; }
  // Returns these figures without the negative, huge or NaN values that a peer may send.
  Energy sane() const {
    constexpr double most = 1e12;
    if (!(kwh > 0 && kwh < most)) return {};
    return knows_co2 && co2_kg >= 0 && co2_kg < most ? *this : Energy{.kwh = kwh};
  }

  HANSA_FIELDS(kwh, co2_kg, knows_co2)
  bool operator==(const Energy&) const = default;
};

}  // namespace hansa
