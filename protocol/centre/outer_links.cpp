#include "protocol/centre/outer_links.hpp"

#include <algorithm>

namespace hansa {

OuterLinks::OuterLinks(const StoreId& store, Duration period, Rng rng)
    : store_(store), period_(period), counter_(rng.next() >> 1) {}

void OuterLinks::set_peers(Instant now, const std::vector<KnownSite>& peers) {
  std::erase_if(peers_, [&](const auto& entry) {
    const auto kept = std::ranges::find(peers, entry.first, &KnownSite::site);
    const bool is_gone = kept == peers.end() || kept->identity != entry.second.identity;
    if (is_gone) capacity_.forget(entry.first);
    return is_gone;
  });
  for (const auto& peer : peers) peers_.try_emplace(peer.site, Peer{.identity = peer.identity, .heard = now});
}

void OuterLinks::link(const SiteName& peer, bool up) {
  peers_.at(peer).is_connected = up;
  if (up) next_question_ = {};
}

void OuterLinks::publish(SiteRecord record) {
  record.version = ++counter_;
  record_ = std::move(record);
}

void OuterLinks::publish(CapacityDigest digest) {
  digest.version = {++counter_};
  digest_ = std::move(digest);
}

void OuterLinks::step(const SiteName& from, const AskSums& ask, Effects& out) const {
  if (!knows(from) || !record_ || !digest_) return;
  Sums sums{.sequence = ask.sequence, .store = store_};
  if (ask.record_version != record_->version) sums.record = record_;
  if (sums.record || ask.digest_version != digest_->version) sums.digest = digest_;
  out.send.push_back({from, std::move(sums)});
}

bool OuterLinks::step(Now now, const SiteName& from, const Sums& sums) {
  if (!knows(from)) return false;
  auto& peer = peers_.at(from);
  const auto asked =
      std::ranges::find_if(peer.unanswered, [&](const auto& each) { return each.first == sums.sequence; });
  if (asked == peer.unanswered.end()) return false;
  peer.rtt.measured(now.instant - asked->second);
  peer.unanswered.erase(peer.unanswered.begin(), asked + 1);
  peer.heard = now.instant;
  peer.is_alive = true;
  learn(now.instant, from, peer, sums);
  return true;
}

// The latest answer counts, whatever its versions are. So the view gets numbers of this daemon, which only grow.
void OuterLinks::learn(Instant now, const SiteName& from, Peer& peer, const Sums& sums) {
  if (auto record = sums.record) {
    peer.record_version = std::exchange(record->version, ++counter_);
    record->site = from;
    record->identity = peer.identity;
    record->incarnation = {};
    std::erase_if(record->pools, [](const Pool& pool) { return !pool.behind->exists(); });
    capacity_.learn(*record);
  }
  if (auto digest = sums.digest) {
    peer.digest_version = std::exchange(digest->version, {++counter_});
    digest->site = from;
    digest->incarnation = {};
    capacity_.learn(now, *digest);
  }
}

Duration OuterLinks::patience() const {
  constexpr int periods = 8;
  return periods * period_;
}

void OuterLinks::tick(Now now, Effects& out) {
  constexpr std::size_t unanswered_max = 32;
  if (now.instant < next_question_) return;
  next_question_ = now.instant + period_;
  for (auto& [site, peer] : peers_) {
    if (now.instant - peer.heard > patience()) peer.is_alive = false;
    if (!peer.is_connected) continue;
    if (peer.unanswered.size() == unanswered_max) peer.unanswered.pop_front();
    peer.unanswered.emplace_back(++counter_, now.instant);
    out.send.push_back({site, AskSums{counter_, peer.record_version, peer.digest_version}});
  }
}

std::optional<Instant> OuterLinks::deadline() const {
  return peers_.empty() ? std::nullopt : std::optional(next_question_);
}

LinkFacts OuterLinks::facts(const SiteName& site) const {
  const auto& peer = peers_.at(site);
  return {.state = peer.is_alive ? MemberState::alive : MemberState::failed,
          .connected = peer.is_connected,
          .rtt = peer.rtt.smoothed()};
}

std::map<SiteName, Instant> OuterLinks::silent() const {
  std::map<SiteName, Instant> since;
  for (const auto& [site, peer] : peers_) {
    if (!peer.is_alive && next_question_ - peer.heard > patience()) since[site] = peer.heard;
  }
  return since;
}

}  // namespace hansa
