#include "protocol/controller/custody/daemon_watch.hpp"

#include <algorithm>

namespace hansa {
namespace {

constexpr std::size_t daemons_remembered = 16;
constexpr Duration second_remembered = std::chrono::minutes(2);

bool is_in(const std::vector<DaemonId>& daemons, const DaemonId& daemon) {
  return std::find(daemons.begin(), daemons.end(), daemon) != daemons.end();
}

void remember(std::vector<DaemonId>& daemons, const DaemonId& daemon) {
  if (is_in(daemons, daemon)) return;
  if (daemons.size() >= daemons_remembered) daemons.erase(daemons.begin());
  daemons.push_back(daemon);
}

bool is_goodbye(const SiteName& from, const Message& message) {
  const auto* push = std::get_if<GossipPush>(&message);
  const auto leaves = [&](const MemberUpdate& each) { return each.site == from && each.state == MemberState::left; };
  return push != nullptr && std::any_of(push->gossip.updates.begin(), push->gossip.updates.end(), leaves);
}

// Whether `hello` is from the daemon that `waited`, or from its restart. A restored site restarts to replace a retired
// key, and has a store of its own. A clone has the store of its original, so there the store proves nothing.
bool continues(const Hello& waited, const Hello& hello, const std::vector<DaemonId>& clones) {
  if (waited.daemon == hello.daemon) return true;
  return waited.record.value.store == hello.record.value.store && !is_in(clones, waited.daemon);
}

}  // namespace

bool DaemonWatch::hears(Now now, const SiteName& from, const Message& message, Effects& out) {
  auto& site = sites_[from];
  if (const auto* hello = std::get_if<Hello>(&message)) return greeted(now, from, site, *hello, out);
  if (site.waiting) return false;
  site.heard = now.instant;
  site.said_goodbye = site.said_goodbye || is_goodbye(from, message);
  return true;
}

bool DaemonWatch::greeted(Now now, const SiteName& from, Site& site, const Hello& hello, Effects& out) {
  const auto waited = std::exchange(site.waiting, std::nullopt);
  site.has_hung_up = false;
  if (hello.daemon != site.daemon && is_second(now, from, site, hello)) {
    site.waiting = hello;
    if (site.waiting_since.size() >= daemons_remembered) site.waiting_since.clear();
    site.waiting_since.try_emplace(hello.daemon, now.instant);
    return false;
  }
  site.said_goodbye = false;
  if (is_in(site.former, hello.daemon)) {  // a daemon that had been replaced is still running
    remember(site.copies, site.daemon);
    note_second(now, from, site, out);
  } else if (waited && !continues(*waited, hello, site.copies)) {
    note_second(now, from, site, out);  // the original is back, so the copy was really a second daemon
  }
  change_daemon(site, hello.daemon);
  site.heard = site.greeted = now.instant;
  return true;
}

// Whether this Hello is from a copy that must be ignored for now. If the original was never heard, the wait starts now.
bool DaemonWatch::is_second(Now now, const SiteName& from, Site& site, const Hello& hello) const {
  const bool is_restored = !hello.copied_from.is_zero() && !stores_.knows(from, hello.record.value.store);
  if (!is_restored && !is_in(site.copies, hello.daemon)) return false;
  if (site.heard == Instant{}) site.heard = now.instant;
  return now.instant - site.heard < silence;
}

void DaemonWatch::change_daemon(Site& site, const DaemonId& daemon) {
  if (site.daemon == daemon) return;
  std::erase(site.former, daemon);
  std::erase(site.copies, daemon);
  if (site.waiting_since.erase(daemon) > 0) site.second_heard.reset();
  if (!site.daemon.is_zero() && !is_in(site.copies, site.daemon)) remember(site.former, site.daemon);
  site.daemon = daemon;
}

void DaemonWatch::note_second(Now now, const SiteName& from, Site& site, Effects& out) {
  if (!site.second_heard || now.instant - *site.second_heard >= second_remembered) site.has_warned = false;
  site.second_heard = now.instant;
  if (std::exchange(site.has_warned, true)) return;
  out.events.push_back({.kind = "site_runs_twice",
                        .at = now.wall,
                        .site = from,
                        .text = "two daemons speak for " + from.value +
                                ": its machine or folder was copied or restored. This site listens to the first, until "
                                "it is silent; stop one of them"});
}

std::optional<Hello> DaemonWatch::take_greeting(Now now, const SiteName& from) {
  const auto found = sites_.find(from);
  if (found == sites_.end() || !found->second.waiting) return std::nullopt;
  auto& site = found->second;
  const bool others_listen = site.daemon.is_zero() && stores_.knows(from, site.waiting->record.value.store);
  if (!others_listen && now.instant - site.heard < silence) return std::nullopt;
  auto hello = std::exchange(site.waiting, std::nullopt);
  if (site.has_hung_up) return std::nullopt;
  site.said_goodbye = false;
  change_daemon(site, hello->daemon);
  site.heard = now.instant;
  return hello;
}

void DaemonWatch::link_down(const SiteName& site) {
  if (const auto found = sites_.find(site); found != sites_.end()) found->second.has_hung_up = true;
}

DaemonId DaemonWatch::accepted(const SiteName& site) const {
  const auto found = sites_.find(site);
  return found == sites_.end() ? DaemonId{} : found->second.daemon;
}

DaemonId DaemonWatch::ignored(const SiteName& site) const {
  const auto found = sites_.find(site);
  if (found == sites_.end()) return {};
  const auto& waiting = found->second.waiting;
  return waiting ? waiting->daemon : DaemonId{};
}

bool DaemonWatch::has_another(Now now, const SiteName& site) const {
  const auto found = sites_.find(site);
  if (found == sites_.end() || !found->second.second_heard) return false;
  return now.instant - *found->second.second_heard < second_remembered;
}

// Only a Hello names its daemon, so messages prove the original alive only if it sent a Hello after the copy did.
bool DaemonWatch::original_lives(const SiteName& site) const {
  const auto found = sites_.find(site);
  if (found == sites_.end()) return false;
  const auto& known = found->second;
  if (!known.waiting || known.said_goodbye) return false;
  const auto since = known.waiting_since.at(known.waiting->daemon);
  return known.greeted > since && known.heard - since >= silence;
}

}  // namespace hansa
