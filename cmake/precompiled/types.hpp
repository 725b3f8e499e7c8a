// Hansa's types that most units read. Each source still includes what it uses.
#ifndef HANSA_PRECOMPILED_TYPES
#define HANSA_PRECOMPILED_TYPES

#include "hansa/policy.hpp"
#include "hansa/types/api.hpp"
#include "hansa/types/billing_api.hpp"
#include "hansa/types/records.hpp"
#include "protocol/effects.hpp"

#ifdef __clang__
// Never called. clang compiles once, with this header, the functions that copy, move and destroy these types.
namespace hansa::precompiled {

template <class Type>
void use_type() {
  Type one{};
  Type other = one;
  one = other;
  other = std::move(one);
  const Type last = std::move(other);
}

template <class... Types>
void use_types() {
  (use_type<Types>(), ...);
}

inline void use_hansa() {
  use_types<HANSA_API_CALLS>();
  use_types<HANSA_API_ANSWERS>();
  use_types<HANSA_STORE_RECORDS>();
  use_types<HANSA_MESSAGES>();
  use_types<BillingReport, BillingRequest, Effects>();
}

}  // namespace hansa::precompiled
#endif
#endif
