// Credit: what an origin owes this host, and whether it may owe more.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/billing/charges/bills.hpp"
#include "protocol/billing/charges/metering.hpp"
#include "protocol/billing/charges/recovery.hpp"
#include "protocol/billing/rentals/rentals.hpp"

namespace hansa::billing {

class Credit {
 public:
  // All that is referred to outlives it.
  Credit(const Context& site, const ChargeLists& lists, const Bills& bills, const Metering& metering,
         const Recovery& recovery, const Rentals& rentals)
      : site_(site), lists_(lists), bills_(bills), metering_(metering), recovery_(recovery), rentals_(rentals) {}

  // Why the origin's limit leaves no room for so much more; nothing when it does.
  std::optional<Reason> refuse(const SiteName& origin, Amount more) const;
  std::vector<CreditView> views() const;

  // A job that could cost so much got no bid.
  void note_declined(Now now, const SiteName& origin, Amount most);
  // Origins whose limit has lately kept a job away and still would, and since when.
  std::map<SiteName, WallTime> held(Now now) const;

 private:
  struct Declined {
    WallTime since;
    Instant until = Instant::min();
    Amount most;
  };

  std::optional<Amount> limit_of(const SiteName& origin) const;
  CreditView view(const SiteName& origin, const IdentityKey& key) const;

  const Context& site_;
  const ChargeLists& lists_;
  const Bills& bills_;
  const Metering& metering_;
  const Recovery& recovery_;
  const Rentals& rentals_;
  std::map<SiteName, Declined> declined_;
};

}  // namespace hansa::billing
