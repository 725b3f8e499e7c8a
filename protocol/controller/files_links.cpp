#include "protocol/controller/files_links.hpp"

#include <algorithm>

namespace hansa {

void FilesLinks::set_messages(Instant now, const SiteName& site, bool up) {
  change(now, site, &Peer::messages, up);
}

void FilesLinks::set_files(Instant now, const SiteName& site, bool up) {
  change(now, site, &Peer::files, up);
}

void FilesLinks::change(Instant now, const SiteName& site, bool Peer::*connection, bool up) {
  auto& peer = peers_[site];
  if (peer.*connection == up) return;
  if (peer.is_away(now)) peer.doubt.reset();
  const bool lacked = peer.lacks_files();
  peer.*connection = up;
  if (peer.lacks_files() && !lacked) peer.since = now;
  next_ = now;
  if (up) return;
  if (connection == &Peer::messages) peer.left = now;
  if (!peer.doubt) peer.doubt = Doubt{.next_probe = now};
  peer.doubt->ends_at = end_of_time;
}

void FilesLinks::set_passed(Instant now, const SiteName& site) {
  const auto peer = peers_.find(site);
  if (peer == peers_.end() || !peer->second.doubt) return;
  peer->second.doubt.reset();
  next_ = now;
}

void FilesLinks::set_passed_one_way(Instant now, const SiteName& site) {
  const auto peer = peers_.find(site);
  if (peer == peers_.end()) return;
  auto& doubt = peer->second.doubt;
  if (doubt) doubt->ends_at = std::min(doubt->ends_at, now + breaks_within);
  next_ = now;
}

void FilesLinks::set_stalled(Instant now, const SiteName& site) {
  const auto peer = peers_.find(site);
  if (peer == peers_.end()) return;
  peer->second.doubt = Doubt{.next_probe = now + probe_every, .is_stalled = true};
  next_ = now;
}

bool FilesLinks::has_files_connection(const SiteName& site) const {
  const auto peer = peers_.find(site);
  return peer != peers_.end() && peer->second.files;
}

std::vector<FilesLinks::Change> FilesLinks::take_changes(Instant now) {
  std::vector<Change> changes;
  if (!next_ || now < *next_) return changes;
  next_.reset();
  in_doubt_.clear();
  for (auto& [site, peer] : peers_) {
    follow_doubt(now, site, peer);
    const auto trouble = trouble_of(now, peer);
    const bool missing = trouble != Trouble::none;
    if (std::exchange(peer.told, trouble) != trouble) {
      changes.push_back({.site = site,
                         .missing = missing,
                         .restored = !missing && peer.messages && peer.files,
                         .stalled = trouble == Trouble::stalled});
    }
    if (missing || peer.owes_answer()) in_doubt_.insert(site);
  }
  std::erase_if(peers_, [now](const auto& entry) { return entry.second.is_away(now) && !entry.second.files; });
  return changes;
}

// Sends the probes, and decides that the link is stalled. A probe counts only if both connections were up for it.
void FilesLinks::follow_doubt(Instant now, const SiteName& site, Peer& peer) {
  constexpr std::uint32_t unanswered_min = 4;
  if (!peer.doubt) return;
  auto& doubt = *peer.doubt;
  const bool is_ending = doubt.ends_at != end_of_time;
  if (is_ending && has_come(now, doubt.ends_at)) return peer.doubt.reset();
  if (!peer.messages) {
    if (peer.owes_answer() && has_come(now, peer.left + gap_max)) peer.doubt.reset();
    return;
  }
  if (is_ending) return;
  if (doubt.unanswered >= unanswered_min && has_come(now, doubt.first_probe + stalled_after)) doubt.is_stalled = true;
  if (!peer.files || !has_come(now, doubt.next_probe)) return;
  if (doubt.unanswered++ == 0) doubt.first_probe = now;
  doubt.next_probe = now + (doubt.is_stalled ? probe_stalled_every : probe_every);
  has_come(now, doubt.next_probe);
  probes_.push_back(site);
}

// A large message that gets lost takes the connection with it, and that gap must not look like a closed port.
FilesLinks::Trouble FilesLinks::trouble_of(Instant now, const Peer& peer) {
  const auto excused = peer.owes_answer() ? gap_max : peer.doubt ? 2 * patience : patience;
  if (peer.lacks_files() && has_come(now, peer.since + excused)) return Trouble::closed;
  return peer.doubt && peer.doubt->is_stalled ? Trouble::stalled : Trouble::none;
}

// Whether the moment has come. If not, the deadline is set for it.
bool FilesLinks::has_come(Instant now, Instant moment) {
  if (now < moment) next_ = std::min(next_.value_or(moment), moment);
  return now >= moment;
}

}  // namespace hansa
