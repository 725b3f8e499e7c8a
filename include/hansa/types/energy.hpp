// Energy: what a run is estimated to draw and to emit, from the watts of its pool and the carbon of its site's power.
#pragma once

#include "hansa/types/fields.hpp"

namespace hansa {

struct Energy {
  double kwh = 0;  // 0: the pool names no watts
  double co2_kg = 0;
  bool knows_co2 = false;  // the site names the carbon of its power, which may be none

  Energy times(double factor) const { return {kwh * factor, co2_kg * factor, knows_co2}; }
  // What a peer says, made harmless.
  Energy sane() const {
    constexpr double most = 1e12;
    if (!(kwh > 0 && kwh < most)) return {};
    return knows_co2 && co2_kg >= 0 && co2_kg < most ? *this : Energy{.kwh = kwh};
  }

  HANSA_FIELDS(kwh, co2_kg, knows_co2)
  bool operator==(const Energy&) const = default;
};

}  // namespace hansa
