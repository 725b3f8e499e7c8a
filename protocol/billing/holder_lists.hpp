// HolderLists: gives each holder all sealed records of this site, also those from before it was a holder.
//
// Problem: a record is sealed for the holders of its time. They may never get it, or be out of reach at a restore.
// Idea: this site has every list that it wrote. When a member becomes a holder, the records that its lists lack are
// appended to them. Equal records are sealed to equal bytes, so they are compared without being opened.
//
// Nothing of this is stored: each daemon reads the lists once, in small steps, and writes only what is missing.
#pragma once

#include <absl/container/btree_set.h>

#include <map>
#include <optional>

#include "protocol/billing/list_sync.hpp"

namespace hansa::billing {

class HolderLists {
 public:
  // The arguments must outlive this object.
  HolderLists(const Context& site, const ChargeLists& lists, Booking& booking, const ListSync& sync)
      : site_(site), lists_(lists), booking_(booking), sync_(sync) {}

  // Call it when the holders may have changed, and about once a second.
  void follow(Now now);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return next_; }

  // Since when the peer has acknowledged none of the records that wait for it.
  std::optional<Instant> unanswered_since(const SiteName& peer) const;
  // Whether there are holders, and each has acknowledged all sealed records.
  bool are_complete() const;

 private:
  // One holder's pass through the lists.
  struct Pass {
    absl::btree_set<std::uint64_t> has;    // the hashes of the records in the holder's lists
    std::map<ListId, std::uint64_t> read;  // how many lines of each list were compared
    bool is_over = false;
  };
  struct Wait {
    std::uint64_t acknowledged = 0;
    Instant since;
  };

  bool is_own_sealed(const ListRecord& record) const;
  bool is_being_written(const ListRecord& record) const;
  std::uint64_t unacknowledged(const SiteName& peer) const;
  void follow_acknowledgements(Instant now);
  std::optional<ListId> next_list(const SiteName& holder, Pass& pass) const;
  bool advance(Now now, const SiteName& holder, Pass& pass, Effects& out);

  const Context& site_;
  const ChargeLists& lists_;
  Booking& booking_;
  const ListSync& sync_;
  std::map<SiteName, Pass> passes_;
  std::map<SiteName, Wait> waits_;
  std::uint64_t returned_ = 0;  // Booking::returned() when the passes began
  std::optional<Instant> next_;
};

}  // namespace hansa::billing
