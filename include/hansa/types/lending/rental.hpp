// Rentals: whole nodes of one pool for whole days, as two sites sign them. Contract:
// docs/contributors/protocol/10-rentals.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/site.hpp"

namespace hansa {

// The terms of a rental, which the host signs.
struct RentalOffer {
  SiteName host;
  SiteName renter;
  IdentityKey host_key;
  IdentityKey renter_key;
  Terms day;                         // the terms on which each day is billed; they carry the rental's name
  std::vector<std::uint32_t> nodes;  // their numbers in the pool, ascending
  WallTime from;                     // a midnight in the host's time zone
  std::uint32_t days = 0;
  std::int32_t utc_offset_minutes = 0;
  WallTime made;
  WallTime expires;
  std::string user;  // the operator

  HANSA_FIELDS(host, renter, host_key, renter_key, day, nodes, from, days, utc_offset_minutes, made, expires, user)
  bool operator==(const RentalOffer&) const = default;
};

// The renter signs `accept`, either site signs `end` to agree to an early end, and the host signs the other kinds.
enum class RentalActKind : std::uint8_t { accept, confirm, withdraw, end, close };
enum class Withdrawal : std::uint8_t { none, by_host, by_renter, expired, credit_limit, nodes_taken, renter_restored };

struct RentalAct {
  ContentHash offer{};  // the hash of the offer's bytes
  RentalActKind kind = RentalActKind::accept;
  bool by_host = false;
  WallTime at{};
  std::string user{};  // the operator; empty where the daemon acted
  // Set only in an acceptance. Each rented day is billed as one task of `job`, with its own signature in `awards`.
  JobId job{};
  std::string budget{};
  Month month = 0;
  std::vector<Signature> awards{};
  ContentHash confirmed{};  // in a confirmation: the hash of the acceptance
  Withdrawal why = Withdrawal::none;
  std::uint32_t days = 0;  // in a close: how many days the rental lasts

  HANSA_FIELDS(offer, kind, by_host, at, user, job, budget, month, awards, confirmed, why, days)
  bool operator==(const RentalAct&) const = default;
};

// Acts are only ever added to a contract, so two copies merge by taking the union of their acts.
struct RentalContract {
  Signed<RentalOffer> offer;
  std::vector<Signed<RentalAct>> acts{};  // sorted by time

  HANSA_FIELDS(offer, acts)
  bool operator==(const RentalContract&) const = default;
};

// The days of a rental are billed under keys with the epoch 0, which no real run has.
inline bool is_rented_day(const RunKey& run) {
  return run.epoch.value == 0;
}

// --- Calls. Each is answered by BillingReport::rentals. --------------------------------------------------------------

struct OfferRental {
  SiteName renter;
  std::string pool;
  std::uint64_t nodes = 0;
  std::string from;  // "2027-03-01", "today" or "tomorrow"
  std::uint64_t days = 0;
  Amount price;                     // for one unit and hour
  std::uint64_t valid_s = 259'200;  // the offer expires after this time, or when its first day is over
};
struct AcceptRental {
  std::string name;
  std::string budget{};
  std::string organisation{};  // the organisation that owns `budget`
};
// Withdraws or declines an offer, or signs the early end of a contract.
struct EndRental {
  std::string name;
};
struct ListRentals {
  std::string name{};  // empty: all that the caller may see
};

enum class RentalState : std::uint8_t { preparing, offered, accepted, confirmed, active, ended, withdrawn };

struct RentalView {
  RentalContract contract;
  RentalState state = RentalState::offered;
  bool is_host = false;
  std::string budget{};
  std::uint64_t job = 0;
  std::uint32_t days = 0;
  std::uint32_t days_charged = 0;
  Amount charged{};
  double unit_hours = 0;  // the unit-hours rented so far
  double unit_hours_used = 0;
  double units_in_use = 0;
  std::uint32_t nodes_missing = 0;  // known only at the host
  std::string command{};            // a command that Slurm's administrator has to run
  bool rests_on_taints = false;
};

}  // namespace hansa
