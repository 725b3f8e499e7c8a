// How an owner wants to be paid, and the transfers that organisations announce.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "hansa/types/money.hpp"

namespace hansa {

struct PaymentTerms {
  std::string tax_number;
  std::string bank;
  std::string bank_account;
  std::optional<std::uint32_t> tax_rate;  // the rate that prices include, in millionths; absent: not stated
  std::uint32_t days = 0;                 // the days from the closing of a bill to its due date; 0: no due date

  HANSA_FIELDS(tax_number, bank, bank_account, tax_rate, days)
  bool operator==(const PaymentTerms&) const = default;
};

// An organisation's notice that it will transfer money. The balance changes only with the operator's top-up.
struct TopUpRequest {
  std::string organisation;
  std::string reference;
  Amount amount;
  WallTime at;
  bool is_settled = false;  // a top-up with its reference has arrived, or it was dismissed

  HANSA_FIELDS(organisation, reference, amount, at, is_settled)
};

// --- Each call is answered by BillingReport::top_up_requests, and for one organisation by next_reference.

struct ListTopUpRequests {
  std::string organisation;  // empty: all
};
// Announces a transfer. Repeating a reference has no effect.
struct RequestTopUp {
  std::string organisation;
  Amount amount;
  std::string reference;  // the next_reference that the user was shown; may be empty
};
struct DismissTopUpRequest {
  std::string organisation;
  std::string reference;
};

}  // namespace hansa
