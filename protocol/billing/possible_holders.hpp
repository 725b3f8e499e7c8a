// PossibleHolders: whom a restored site must hear before it knows which tokens were revoked, and which sites banned.
//
// Problem: the backup may be older than the last change of holders, and a former holder never learns that it was
// replaced, since it has lost its link. So neither can say who the last holders were.
// Idea: any member may have been a holder, unless the site itself has said otherwise. A site seals a note of the
// members to which it has no link, for every peer that has its records. A restored site waits for all members but
// those in the newest note that it finds. Release 0.5.0 wrote no notes, so all members are awaited after it.
//
// Invariants: (1) a member enters a note only when the holders have acknowledged every record that it may have;
// (2) it leaves the note as soon as it is connected; (3) a site that still waits writes no note.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/billing/holder_lists.hpp"

namespace hansa::billing {

class PossibleHolders {
 public:
  // The arguments must outlive this object.
  PossibleHolders(const Context& site, const ChargeLists& lists, Booking& booking, const Recovery& recovery,
                  const ListSync& sync, const HolderLists& holders);
  void restore(const Documents& documents);

  // Keeps the note up to date. Call it when a link has changed, and about once a second.
  void follow(Now now, Effects& out);

  // Whether a restored site may still lack changes, and the peers that may have them.
  bool awaits_changes(Instant now) const;
  std::vector<SiteName> awaited(Instant now) const;

 private:
  struct Absence {
    std::optional<Instant> since;
    std::uint32_t times_noted = 0;
  };

  bool is_noted(const SiteName& peer) const;
  bool has_records(const SiteName& peer) const;
  bool may_note(Instant now, const SiteName& peer);
  void write(Now now, std::vector<SiteName> unlinked, Effects& out);
  void keep(const UnlinkedNote& note, Effects& out);

  const Context& site_;
  const ChargeLists& lists_;
  Booking& booking_;
  const Recovery& recovery_;
  const ListSync& sync_;
  const HolderLists& holders_;
  UnlinkedNote note_;
  std::map<SiteName, Absence> absences_;
  std::optional<Instant> dialled_at_;  // by then this daemon has links to the peers that answer
};

}  // namespace hansa::billing
