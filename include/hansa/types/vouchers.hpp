// Vouchers: a city government pays part of an organisation's costs. Contract: docs/contributors/protocol/08-billing.md.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/money.hpp"
#include "hansa/types/site.hpp"

namespace hansa {

// A voucher as a city government signs it. A run counts against it in the month and year in which the run was awarded.
struct Voucher {
  IdentityKey city_key;
  std::string city;
  std::string reference;  // the city's own reference, which tells otherwise equal vouchers apart
  IdentityKey origin_key;
  std::string organisation;
  std::uint32_t basis_points = 0;   // hundredths of a percent
  Money cap;                        // the most that it pays in each year, in whole cents
  std::vector<std::string> models;  // empty: all
  Month first_month = 0;
  Month last_month = 0;
  bool billed_only = false;    // it pays only for runs that appear on a bill between two owners
  bool covers_margin = false;  // it pays on the selling price, also where the host gets less

  HANSA_FIELDS(city_key, city, reference, origin_key, organisation, basis_points, cap, models, first_month, last_month,
               billed_only, appended_group, covers_margin)
  bool operator==(const Voucher&) const = default;
};

// The operator's decision on whether to accept vouchers that are signed with this key.
struct City {
  IdentityKey key;
  std::string name;
  bool trusted = true;
  WallTime changed;

  HANSA_FIELDS(key, name, trusted, changed)
};

// A voucher as its origin keeps it.
struct VoucherRecord {
  std::string id;
  Signed<Voucher> voucher;
  bool withdrawn = false;
  std::map<std::int32_t, Amount> used;  // by the year of the award; the cap limits these sums
  std::map<Month, Amount> booked;       // by the month of the charge

  HANSA_FIELDS(id, voucher, withdrawn, used, booked)
};

}  // namespace hansa
