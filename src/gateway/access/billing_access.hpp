// What the routes about money need of a daemon beyond ApiHandler.
#pragma once

#include <cstdint>
#include <string>

namespace hansa {

class ChargeReader;
class Signatures;

struct BillingAccess {
  const ChargeReader* charges = nullptr;  // outlives the gateway; null: this daemon keeps none
  std::string legal_name;
  double power_price = 0;  // of a kWh; 0: unknown
  std::int32_t utc_offset_minutes = 0;
  bool in_metrics = false;
  const Signatures* signatures = nullptr;  // signs a platform's claims for voucher money; outlives the gateway
};

}  // namespace hansa
