// The prices that a platform charges its organisations. Contract: docs/contributors/protocol/selling.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "hansa/types/money.hpp"

namespace hansa {

// Margins and discounts are percentages.
struct SellingPrices {
  std::optional<Amount> margin{};             // added to the host's price, for models that `list` lacks
  std::map<std::string, Amount> list{};       // the price of a unit-hour, by model
  Amount reclaimable_discount{};              // off the list price, for reclaimable runs
  std::map<std::string, Amount> discounts{};  // by organisation
  bool allows_loss = false;
  Amount storage_price{};  // for one GiB and day
  Amount free_gib{};
  WallTime changed{};

  HANSA_FIELDS(margin, list, reclaimable_discount, discounts, allows_loss, storage_price, free_gib, changed)
  bool operator==(const SellingPrices&) const = default;
};

// --- Calls. Each is answered by BillingReport::selling. --------------------------------------------------------------

struct ShowSelling {};
// Changes the prices. Absent fields keep their values, and a map entry without a value is removed.
struct SetSelling {
  using Entries = std::map<std::string, std::optional<Amount>>;

  std::optional<Amount> margin{};
  bool removes_margin = false;
  Entries list{};
  std::optional<Amount> reclaimable_discount{};
  Entries discounts{};
  std::optional<bool> allows_loss{};
  std::optional<Amount> storage_price{};
  std::optional<Amount> free_gib{};
};
// Charges each organisation for the data that it stores, at most once a day. Only the daemon makes this call.
struct ChargeStorage {
  std::map<std::string, std::uint64_t> bytes;  // by organisation
};

// The storage price for one organisation, after its discount, and what it still owes.
struct StorageView {
  Amount price;
  Amount free_gib;
  Amount owed;
};

}  // namespace hansa
