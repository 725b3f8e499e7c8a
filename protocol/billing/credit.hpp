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
  // The arguments that are passed by reference must outlive this object.
  Credit(const Context& site, const ChargeLists& lists, const Bills& bills, const Metering& metering,
         const Recovery& recovery, const Rentals& rentals)
      : site_(site), lists_(lists), bills_(bills), metering_(metering), recovery_(recovery), rentals_(rentals) {}

  // Why the origin's credit limit does not allow `more` on top of what it owes; nothing if it does.
  std::optional<Reason> refuse(const SiteName& origin, Amount more) const;
  std::vector<CreditView> views() const;

  // Records that a job which could cost `most` got no bid because of the credit limit.
  void note_declined(Now now, const SiteName& origin, Amount most);
  // The origins whose credit limit has recently blocked a job and still would, each with the time when that began.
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
