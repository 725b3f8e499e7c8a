#include "protocol/controller/custody/takeover_guard.hpp"

#include <algorithm>
#include <utility>

#include "messages/restore.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/controller/custody/daemon_watch.hpp"

namespace hansa {

// Skips entries of other stores: a backup also lists the peers that accepted the site from which it was copied.
void TakeoverGuard::restore(const std::map<std::string, std::string>& documents) {
  for (const auto& [name, store] : documents) {
    if (name.starts_with(documents::listeners) && store == to_hex(store_))
      listeners_.insert(SiteName{name.substr(documents::listeners.size())});
    if (name.starts_with(documents::refusers) && store == to_hex(store_))
      refusers_.insert(SiteName{name.substr(documents::refusers.size())});
  }
}

void TakeoverGuard::hear(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  witnesses_.erase(from);
  if (m.agreed && listeners_.insert(from).second) {
    drop_refusal(from, out);
    out.persist.emplace_back(PutDocument{std::string(documents::listeners) + from.value, to_hex(store_)});
  }
  if (!m.other_daemon || listeners_.contains(from)) return;
  if (refusers_.insert(from).second)
    out.persist.emplace_back(PutDocument{std::string(documents::refusers) + from.value, to_hex(store_)});
  if (!first_refusal_) first_refusal_ = now.instant;
  // Also time the original's survival by our own clock, or a lying peer could stop this site before others answer.
  if (!m.original_lives || now.instant - *first_refusal_ < DaemonWatch::silence) return;
  witnesses_.insert(from);
  // Older releases never report `original_lives`. After a long refusal, one peer's report is therefore enough.
  const bool has_waited_long = now.instant - *first_refusal_ >= 3 * DaemonWatch::silence;
  const auto needed = has_waited_long ? 1 : std::min<std::size_t>(2, refusers_.size());
  if (witnesses_.size() > listeners_.size() && witnesses_.size() >= needed)
    hold(now, from.value + " still hears the original of this site", out);
}

void TakeoverGuard::drop_refusal(const SiteName& peer, Effects& out) {
  witnesses_.erase(peer);
  if (refusers_.erase(peer) > 0)
    out.persist.emplace_back(PutDocument{std::string(documents::refusers) + peer.value, {}});
}

// Peers also refuse a restored site for a while if its original has just died, and one may go down before it accepts.
// So refusals without proof of a live original block jobs only while they outnumber the peers that have accepted.
Reason TakeoverGuard::objection() const {
  if (!witnesses_.empty()) return {ReasonCode::original_runs, {{"peer", witnesses_.begin()->value}}};
  if (refusers_.size() <= listeners_.size()) return {};
  return {ReasonCode::original_may_run, {{"peer", refusers_.begin()->value}}};
}

// The backend says that the original controls the runs. Stop at once, or this copy would seize them at its next stop.
void TakeoverGuard::fenced_out(Now now, Effects& out) {
  if (listeners_.empty()) hold(now, "the original of this site is still in charge of its runs", out);
}

void TakeoverGuard::hold(Now now, const std::string& evidence, Effects& out) {
  if (std::exchange(is_held_, true)) return;
  out.persist.emplace_back(PutDocument{documents::held, "1"});
  out.events.push_back({.kind = "copy_is_held", .at = now.wall, .text = evidence + ", so this copy stops"});
}

}  // namespace hansa
