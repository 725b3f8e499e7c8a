// What a site keeps of its rentals: documents of the journal.
#pragma once

#include "protocol/billing/records/contract.hpp"
#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

// The rented node time that the host could not deliver, and does not charge.
struct Shortfall {
  std::uint32_t nodes = 0;  // how many nodes have been missing from `since` on
  WallTime since{};
  std::vector<std::int64_t> node_ms{};  // the missing node time before `since`, by day of the rental
  StoreId counted_by{};                 // the store whose daemon moves `since` forward every few minutes while it runs

  HANSA_FIELDS(nodes, since, node_ms, appended_group, counted_by)
  bool operator==(const Shortfall&) const = default;
};

struct Rental {
  RentalContract contract;
  bool is_draft = false;  // it waits for Slurm's reservation, and the renter knows nothing of it
  Shortfall shortfall{};
  bool follows_calendar = false;  // each day counts in its own month; false if accepted under release 0.4.0 (R9)
  bool is_unattended = false;     // the daemon has restarted, and has not yet counted the time in which it was away
  // These three are derived from the contract, and not stored.
  ContentHash id{};
  ContentHash version{};
  RentalAct acceptance{};

  const RentalOffer& offer() const { return contract.offer.value; }
  const std::string& name() const { return offer().day.rental; }
  // Whether the rental's nodes are closed to other jobs, now or later.
  bool holds_nodes(WallTime now) const { return !is_draft && days_of(contract) > 0 && now < end_of(contract); }

  HANSA_FIELDS(contract, is_draft, shortfall, appended_group, follows_calendar)
};

// Sums of the charges that name a rental. After a restore they come back before its contract.
struct RentalTally {
  std::string key;
  std::vector<JobId> days;  // the days that have their charge, ascending
  Amount charged;
  double unit_hours_used = 0;
  Amount margin{};  // what an organisation has paid on top of `charged`

  HANSA_FIELDS(key, days, charged, unit_hours_used, appended_group, margin)
};

inline constexpr Table<Rental> rental_table{"billing/rental/"};
inline constexpr Table<RentalTally> rental_tally_table{"billing/rental-tally/"};

}  // namespace hansa::billing
