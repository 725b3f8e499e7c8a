// ListSync: keeps the lists and bills of two sites equal.
//
// Each side names the ends of its lists, and the side that has more sends it. That is the same in both directions, so
// it also restores either side. A site repeats its question until it knows that nothing differs.
// Invariants: (1) nothing is sent or acknowledged before it is on disk; (2) a charge counts only with its writer's
// signature.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/billing/charges/bills.hpp"
#include "protocol/billing/charges/metering.hpp"
#include "protocol/billing/charges/recovery.hpp"
#include "protocol/billing/rentals/rentals.hpp"
#include "protocol/handoff/timers.hpp"

namespace hansa::billing {

class ListSync {
 public:
  // The arguments that are passed by reference must outlive this object.
  ListSync(const Context& site, ChargeLists& lists, Bills& bills, Reservations& reservations, Booking& booking,
           const Metering& metering, Recovery& recovery, Rentals& rentals)
      : site_(site),
        lists_(lists),
        bills_(bills),
        reservations_(reservations),
        booking_(booking),
        metering_(metering),
        recovery_(recovery),
        rentals_(rentals) {}

  void step(Now now, const SiteName& from, const Charges& message, Effects& out);
  void step(Now now, const SiteName& from, const AskCharges& message, Effects& out);
  void step(Now now, const SiteName& from, const ChargesAck& message, Effects& out);
  // Call it for each new connection: the peer may have been restored, so the lists are compared again.
  void greeted(Now now, const SiteName& peer);
  void ask_now(Now now, const SiteName& peer) { timers_.set(peer, now.instant); }
  // Asks a peer to close its bills before this site leaves. At an older release, only the peer's operator can do so.
  void ask_for_last_bills(Now now, const SiteName& peer);
  void stop_asking_for_bills() { asked_to_bill_.clear(); }
  // Whether this site and the peer are known to have the same lists, bills and contracts.
  bool is_settled(const SiteName& peer);
  // Whether the peer has yet to return the sealed records that it kept for this restored site.
  bool awaits_sealed_from(const SiteName& peer) const { return recovery_.awaits(peer) && !sealed_back_.contains(peer); }
  // Whether this site is known to have every charge that the peer keeps of their lists.
  bool has_all_lists_of(const SiteName& peer) const;
  // Sends what this site has written in this step.
  void send_news(Now now, Effects& out);

  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return timers_.next(); }

  // Both are empty until the peer has sent them.
  std::string legal_name_of(const SiteName& peer) const;
  std::string tax_number_of(const SiteName& peer) const;

 private:
  struct Copy {
    ListHead head;           // as the peer last reported it
    std::uint64_t sent = 0;  // the peer has the charges up to this number, or they are on their way
    bool bills_sent = false;
  };
  struct Peer {
    std::map<ListId, Copy> copies;
    bool has_more = false;
    bool asked = false;  // AskCharges was sent; what the answer still lacks was lost, and is sent again
    std::uint32_t tries = 0;
    std::string legal_name;
    std::string tax_number;
  };

  std::vector<ListHead> heads_for(const SiteName& peer) const;
  // Schedules an AskCharges to the peer, with backoff, unless both sites are settled.
  void watch(Now now, const SiteName& peer);
  bool is_reachable(const ChargeList& list) const;
  void compare(Now now, const SiteName& from, const std::vector<ListHead>& heads, bool resend, Effects& out);
  bool contradicts(const ListHead& theirs) const;
  void send_charges(const SiteName& to, const ListId& id, Copy& copy, Effects& out) const;
  static void send_bill(const SiteName& to, const Bill& bill, Effects& out);

  bool is_between_us(const SiteName& from, const ChargeList& list) const;
  bool take(Now now, const ListId& id, const ChargeList& list, const std::string& bytes, Effects& out);
  bool must_wait(const ChargeList& list, const Charge& charge) const;
  bool awaits_sealed() const;
  void note_sealed(Now now, const SiteName& from, const std::map<ListId, ListHead>& ahead);

  const Context& site_;
  ChargeLists& lists_;
  Bills& bills_;
  Reservations& reservations_;
  Booking& booking_;
  const Metering& metering_;
  Recovery& recovery_;
  Rentals& rentals_;
  std::set<SiteName> asked_to_bill_;
  std::map<SiteName, Peer> peers_;
  std::set<SiteName> heard_;     // peers that have sent their list heads since this daemon started
  std::set<SiteName> complete_;  // those of them whose heads once showed nothing that this site lacks
  std::set<SiteName> sealed_back_;
  std::set<SiteName> put_off_;  // hosts whose charges are put off until all sealed lists have returned
  Timers<SiteName> timers_;
};

// The most charges, and the most open runs, in one message.
inline constexpr std::size_t charges_max = 128;
inline constexpr std::size_t open_runs_max = 8'192;

}  // namespace hansa::billing
