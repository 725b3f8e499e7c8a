// ChargeLists: the numbered lists of charges at this site, those that it writes and those that peers write for it.
//
// Only each list's end is in memory. Charges are read from the journal, or from here while they are on their way to it.
// Invariant: a list has no gaps, each charge names the hash of the one before, and none ever changes.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class ChargeLists {
 public:
  // The most lists that one writer may share with one peer. A peer's further lists are ignored.
  static constexpr std::size_t lists_max = 256;

  explicit ChargeLists(const Context& site) : site_(site) {}
  void restore(const Documents& documents);

  // The list that this site writes now for these sites and this currency.
  ListId current(Now now, ChargeList wanted);
  // Registers a list that a peer has sent. Returns false if there are too many lists.
  bool admit(const ListId& id, const ChargeList& list);

  // Numbers and signs `row.charge.value`, and keeps the row.
  ChargeRow write(Now now, const ListId& id, ChargeRow row, Effects& out);
  // Appends the row to its list and persists it. The row's charge must be the next of that list.
  ChargeRow keep(ChargeRow row, Effects& out);
  void acknowledge(const ListId& id, std::uint64_t count, Effects& out);
  // Records that the two sites have different charges under one number. The writer goes on in a new list.
  void report_fork(Now now, const ListId& id, Effects& out);
  // The lists that both sites keep, and that this site has written to since the last call.
  std::set<ListId> take_grown() { return std::exchange(grown_, {}); }
  // The rows that were added since the last call for tasks of this site's arrays.
  std::vector<std::shared_ptr<const ChargeRow>> take_of_own_tasks() { return std::exchange(of_own_tasks_, {}); }
  // The runs that this centre has passed on, and whose hosts have corrected a charge since the last call.
  std::vector<RunKey> take_corrected_aliases() { return std::exchange(corrected_aliases_, {}); }

  // Called for each new charge that names a rental.
  std::function<void(const ChargeRow&, Effects&)> on_rented = [](const ChargeRow&, Effects&) {};
  // Returns the month in which the charge of a rented day counts.
  std::function<Month(const Charge&)> month_of_day = [](const Charge& line) { return line.agreement.month; };

  const std::map<ListId, ListRecord>& all() const { return lists_; }
  const ListRecord& at(const ListId& id) const { return lists_.at(id); }
  const std::vector<ListId>& with(const IdentityKey& peer) const;
  bool is_own(const ChargeList& list) const { return list.writer() == site_.crypto.identity(); }
  bool is_host(const ChargeList& list) const { return list.host_key == site_.crypto.identity(); }
  const SiteName& peer_of(const ChargeList& list) const { return is_host(list) ? list.origin : list.host; }
  bool has_money() const { return has_money_; }
  // Makes has_money() true. For a platform that sells runs which hosts give for free, so that all its charges are zero.
  void expect_money() { has_money_ = true; }

  std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const;
  std::optional<ChargeRow> find(const ChargeRef& charge) const;
  std::vector<ChargeRow> of_job(const SiteName& origin, const JobId& job) const;
  // The run's charge and then its corrections, without lines that were not awarded or are charged twice.
  std::vector<ChargeRow> of_run(const SiteName& origin, const RunKey& run) const;

 private:
  void add(const ListId& id, ListRecord record);
  const IdentityKey& peer_key(const ChargeList& list) const { return is_host(list) ? list.origin_key : list.host_key; }
  bool has_room_for(const ChargeList& list) const;
  void drop_committed();

  const Context& site_;
  std::map<ListId, ListRecord> lists_;
  std::map<IdentityKey, std::vector<ListId>> by_peer_;
  std::deque<std::shared_ptr<const ChargeRow>> recent_;  // rows that may not be committed yet, in commit order
  std::set<ListId> grown_;
  std::vector<std::shared_ptr<const ChargeRow>> of_own_tasks_;
  std::vector<RunKey> corrected_aliases_;
  bool has_money_ = false;
};

// Whether the two sites' copies of the list conflicted in the last week. Operators settle that outside Hansa.
bool forked_lately(const ListRecord& record, WallTime now);
Reason fork_of(const ChargeList& list);

}  // namespace hansa::billing
