// Bills: closed ranges of lists, with what the two sites have added to each.
//
// A bill only ever gains acts, each signed by its site. So two copies merge by union, and either restores the other.
// Invariant: the bills of a list follow each other without gap or overlap, and each matches the charges here.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocol/billing/charges/charge_lists.hpp"

namespace hansa::billing {

class Bills {
 public:
  // The most objections and payments that one site may add to one bill.
  static constexpr std::size_t acts_max = 256;

  // The arguments that are passed by reference must outlive this object.
  Bills(const Context& site, ChargeLists& lists) : site_(site), lists_(lists) {}
  void restore(const Documents& documents);

  // Closes the next bill of a list that this site writes: up to `until`, or to the end of its first charge's month.
  // Returns null if no unbilled charge is that old. `text` supplies the names and the contract.
  const Bill* close(Now now, const ListId& list, WallTime until, BillText text, Effects& out);
  // Completes and signs the act, and adds it to the bill. Returns false if the bill has too many acts.
  bool add(Now now, const Bill& bill, BillAct act, Effects& out);
  // Merges the other site's copy of a bill. Returns false if that brings nothing new.
  bool merge(Now now, const ListId& list, const Bill& theirs, Effects& out);
  // The bills that this site has changed since the last call, each named by its first charge.
  std::set<ChargeRef> take_changed() { return std::exchange(changed_, {}); }

  const std::map<ChargeRef, Bill>& all() const { return bills_; }
  std::vector<const Bill*> of(const ListId& list) const;
  const Bill* named(const std::string& name) const;
  struct Totals {
    std::uint64_t last = 0;  // the number of the last charge that is billed
    Amount billed;
    Amount paid;
    ContentHash hash;  // over all bills of the list
  };
  Totals totals(const ListId& list) const;

 private:
  std::uint64_t last_before(const ListId& list, WallTime end) const;
  bool accept(Now now, const ChargeRef& first, const Signed<BillText>& text, Effects& out);
  void object_to_unbooked(Now now, const ChargeRef& first, Effects& out);
  void save(Now now, const ChargeRef& first, Effects& out);
  void add_up(const ListId& list);

  const Context& site_;
  ChargeLists& lists_;
  std::map<ChargeRef, Bill> bills_;
  std::map<ListId, Totals> totals_;
  std::set<ChargeRef> changed_;
};

}  // namespace hansa::billing
