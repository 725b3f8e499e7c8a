#include "protocol/billing/possible_holders.hpp"

#include <algorithm>

namespace hansa::billing {

PossibleHolders::PossibleHolders(const Context& site, const ChargeLists& lists, Booking& booking,
                                 const Recovery& recovery, const ListSync& sync, const HolderLists& holders)
    : site_(site), lists_(lists), booking_(booking), recovery_(recovery), sync_(sync), holders_(holders) {
  booking_.on_returned_note = [this](const UnlinkedNote& note, Effects& out) { keep(note, out); };
}

void PossibleHolders::restore(const Documents& documents) {
  for (const auto& note : unlinked_table.load(documents)) note_ = note;
}

bool PossibleHolders::is_noted(const SiteName& peer) const {
  return std::ranges::count(note_.sites, peer) > 0;
}

// --- After a restore ------------------------------------------------------------------------------------------------

// A member that can be asked is asked, even if the note names it.
std::vector<SiteName> PossibleHolders::awaited(Instant now) const {
  if (recovery_.is_complete()) return {};
  const bool has_dialled = now >= dialled_at_.value_or(end_of_time);
  auto peers = recovery_.awaited();
  const auto outer = site_.peers.outer();
  std::erase_if(peers, [&](const SiteName& peer) {
    if (std::ranges::contains(outer, peer)) return true;
    return !sync_.awaits_sealed_from(peer) || (has_dialled && is_noted(peer) && !site_.peers.is_connected(peer));
  });
  return peers;
}

bool PossibleHolders::awaits_changes(Instant now) const {
  return !recovery_.is_complete() && (!site_.peers.all() || !awaited(now).empty());
}

void PossibleHolders::keep(const UnlinkedNote& note, Effects& out) {
  if (note.written > note_.written) unlinked_table.put("", note_ = note, out);
}

// --- Writing notes --------------------------------------------------------------------------------------------------

bool PossibleHolders::has_records(const SiteName& peer) const {
  return std::ranges::any_of(lists_.with(site_.peers.identity_of(peer)), [this](const ListId& id) {
    return lists_.at(id).list.kind == ListKind::sealed && lists_.is_own(lists_.at(id).list);
  });
}

// Peers store every note for ever, so a member whose link comes and goes must be absent for longer each time.
bool PossibleHolders::may_note(Instant now, const SiteName& peer) {
  constexpr Backoff patience{.first = std::chrono::seconds(20), .last = std::chrono::hours(1)};
  auto& absence = absences_[peer];
  if (!absence.since) absence.since = now;
  if (absence.times_noted == 0 && !has_records(peer)) return !site_.peers.holders().empty();
  return now - *absence.since >= patience.after(absence.times_noted) && holders_.are_complete();
}

// A site that is no peer any more stays in the note, because a restore may undo its ban, or return the lifting of one.
void PossibleHolders::follow(Now now, Effects& out) {
  constexpr Duration dial_time = std::chrono::seconds(5);
  if (!dialled_at_) dialled_at_ = now.instant + dial_time;
  const auto peers = site_.peers.all();
  if (!peers || awaits_changes(now.instant)) return;
  auto unlinked = note_.sites;
  for (const auto& peer : *peers) {
    if (site_.peers.is_connected(peer)) {
      std::erase(unlinked, peer);
      if (const auto absence = absences_.find(peer); absence != absences_.end()) absence->second.since.reset();
    } else if (!is_noted(peer) && may_note(now.instant, peer)) {
      unlinked.push_back(peer);
      ++absences_[peer].times_noted;
    }
  }
  if (unlinked != note_.sites) write(now, std::move(unlinked), out);
}

// Former holders get the note too. With an older note they would tell a restored site not to wait for their successors.
void PossibleHolders::write(Now now, std::vector<SiteName> unlinked, Effects& out) {
  keep({.written = std::max(now.wall, WallTime{note_.written.unix_ms + 1}), .sites = std::move(unlinked)}, out);
  const auto sealed = site_.crypto.seal(to_bytes(OwnRecord{note_}));
  const auto holders = site_.peers.holders();
  for (const auto& peer : site_.peers.all().value_or(std::vector<SiteName>())) {
    const bool is_holder = std::ranges::count(holders, peer) > 0 && site_.keeps_charges(peer);
    if (is_holder || has_records(peer)) booking_.write_sealed(now, peer, sealed, out);
  }
}

}  // namespace hansa::billing
