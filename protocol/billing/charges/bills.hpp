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
  // Of one site in one bill, beside its signature.
  static constexpr std::size_t acts_max = 256;

  // All that is referred to outlives it.
  Bills(const Context& site, ChargeLists& lists) : site_(site), lists_(lists) {}
  void restore(const Documents& documents);

  // The next bill of a list that this site writes: up to `until`, or to the end of its first charge's month. Null when
  // no charge is that old. `text` has the names and the contract.
  const Bill* close(Now now, const ListId& list, WallTime until, BillText text, Effects& out);
  // Completes and signs it. False when the bill has too many.
  bool add(Now now, const Bill& bill, BillAct act, Effects& out);
  // From the other site. False when it brings nothing new.
  bool merge(Now now, const ListId& list, const Bill& theirs, Effects& out);
  // Those that this site changed since the last call, by their first charges.
  std::set<ChargeRef> take_changed() { return std::exchange(changed_, {}); }

  const std::map<ChargeRef, Bill>& all() const { return bills_; }
  std::vector<const Bill*> of(const ListId& list) const;
  const Bill* named(const std::string& name) const;
  struct Totals {
    std::uint64_t last = 0;  // charge that has a bill
    Amount billed;
    Amount paid;
    ContentHash hash;  // of them all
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
