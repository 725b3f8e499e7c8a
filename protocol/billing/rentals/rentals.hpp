// Rentals: the contracts that this site has as a host or as a renter.
//
// Contracts travel with the list heads (ListSync), so they are repeated until both sites have the same, and a restored
// site waits for them. The host's holders keep a third copy of those that it has confirmed.
// Invariant: at the renter, exactly the days that may still be charged have money set aside.
#pragma once

#include <map>
#include <set>

#include "protocol/billing/budgets/reservations.hpp"
#include "protocol/billing/charges/booking.hpp"
#include "protocol/billing/charges/charge_lists.hpp"
#include "protocol/billing/charges/recovery.hpp"
#include "protocol/billing/records/rental_records.hpp"

namespace hansa::billing {

class Rentals {
 public:
  // The most offers of one host to one renter. Further offers are refused, or ignored.
  static constexpr std::size_t offers_max = 1'024;

  // The arguments that are passed by reference must outlive this object.
  Rentals(const Context& site, ChargeLists& lists, Reservations& reservations, Booking& booking,
          const Recovery& recovery);
  void restore(const Documents& documents);

  // --- Both sign the offer or act, store it, and have it sent to the other site.
  const Rental& offer(Now now, const RentalOffer& text, bool is_draft, Effects& out);
  void add(Now now, const Rental& rental, RentalAct act, Effects& out);
  void drop_draft(ContentHash id, Effects& out);
  void set_shortfall(const Rental& rental, Shortfall shortfall, Effects& out);

  // --- For ListSync.
  void greeted(const SiteName& peer) { theirs_.erase(peer); }
  Shared<RentalNews> news_for(const SiteName& peer) const;
  // Contracts are taken only if `has_charges`: all the peer's charges must be here, since they show the paid days.
  void hear(Now now, const SiteName& from, const RentalNews& news, bool has_charges, Effects& out);
  bool is_settled(const SiteName& peer) const;
  std::set<SiteName> take_peers_to_tell() { return std::exchange(to_tell_, {}); }

  // --- Views.
  const std::map<ContentHash, Rental>& all() const { return all_; }
  std::uint64_t changes() const { return changes_; }
  // A restored host may reuse a name. A binding contract is then preferred, and after that the newest.
  const Rental* named(const std::string& name) const;
  bool is_host(const Rental& rental) const { return rental.offer().host_key == site_.crypto.identity(); }
  // Whether the other site is still a peer of this one.
  bool has_peer(const Rental& rental) const;
  bool has_room_for(const RentalOffer& text) const;
  const RentalTally& tally_of(const Rental& rental) const;
  bool is_charged(const Rental& rental, std::uint32_t day) const;
  std::uint32_t days_charged(const Rental& rental) const;
  // What the days without a charge will cost a renter of this site.
  Amount still_due(const IdentityKey& renter) const;

 private:
  const SiteName& peer_of(const Rental& rental) const;
  bool is_shared_with(const Rental& rental, const SiteName& peer) const;
  std::vector<ContentHash> versions_with(const SiteName& peer) const;
  void merge(Now now, const SiteName& from, const std::string& bytes, Effects& out);
  void take_back(Now now, const ConfirmedContract& copy, Effects& out);
  Rental& keep(Rental rental);
  const Rental& save(Now now, Rental rental, Effects& out);
  void set_days_aside(const Rental& rental, Effects& out);
  Month month_of_day(const Charge& line) const;
  void count(const ChargeRow& row, Effects& out);

  const Context& site_;
  Reservations& reservations_;
  Booking& booking_;
  const Recovery& recovery_;
  std::map<ContentHash, Rental> all_;
  std::map<std::string, RentalTally> tallies_;
  std::map<SiteName, std::vector<ContentHash>> theirs_;  // the contract versions that each peer last listed
  std::set<SiteName> to_tell_;
  std::uint64_t changes_ = 0;
};

}  // namespace hansa::billing
