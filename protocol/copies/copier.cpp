#include "protocol/copies/copier.hpp"

#include <algorithm>

#include "protocol/copies/job_copy.hpp"

namespace hansa {
namespace {

// For how long a former holder's missed changes are tracked. After that it gets everything, like a new one.
constexpr Duration former_holder_memory = std::chrono::hours(1);

// Roughly what each takes on the wire.
std::size_t bytes_of(const StatedReason& reason) {
  return reason.text().size() + pack_reason(*reason.coded).size();
}

std::size_t bytes_of(const Outcome& outcome) {
  std::size_t bytes = 128 + bytes_of(outcome.reason);
  for (const auto& one : outcome.missing.named) bytes += one.path.size() + bytes_of(one.why);
  return bytes;
}

std::size_t bytes_of(const JobRecord& record) {
  const auto& request = *record.request;
  std::size_t bytes = 256 + bytes_of(record.reason) + request.name.size() + request.user.size();
  bytes += record.idempotency_key->size();
  bytes += 96 * record.duties.size() + 48 * request.dependencies.size() + 5 * record.array->tasks.size();
  for (const auto& model : request.resources.models) bytes += model.size() + 2;
  for (const auto& label : request.resources.labels) bytes += label.size() + 2;
  for (const auto& site : request.wishes.sites) bytes += site.value.size() + 2;
  for (const auto& site : request.wishes.excluded) bytes += site.value.size() + 2;
  if (const auto* ended = std::get_if<Ended>(&record.state)) bytes += bytes_of(*ended->outcome);
  return bytes;
}

}  // namespace

Copier::Copier(const Origin& origin, const Signatures& crypto, IsKeptFrom is_kept_from, DaemonId daemon,
               CopierOptions options)
    : origin_(origin), crypto_(crypto), is_kept_from_(std::move(is_kept_from)), daemon_(daemon), options_(options) {}

// --- Who gets what --------------------------------------------------------------------------------------------------

void Copier::set_holders(Now now, const std::vector<SiteName>& holders) {
  for (auto& [site, peer] : peers_) {
    if (peer.replaced_at || std::ranges::count(holders, site) > 0) continue;
    peer.replaced_at = now.instant;
    // The sealed form of these has not arrived, so the site may still have a readable one.
    for (const auto& id : jobs_kept_from(site)) {
      if (peer.due.contains(id)) peer.to_withdraw.insert(id);
    }
  }
  for (const auto& site : holders) choose(now, peers_[site]);
  std::erase_if(peers_, [&](const auto& each) {
    return each.second.replaced_at && now.instant - *each.second.replaced_at > former_holder_memory;
  });
}

void Copier::choose(Now now, Peer& peer) const {
  if (peer.follows_changes && !peer.replaced_at) return;
  if (!peer.follows_changes) {
    for (const auto& [id, job] : origin_.jobs()) peer.due.insert(peer.due.end(), id);
  }
  peer.follows_changes = true;
  peer.replaced_at.reset();
  peer.due.merge(peer.to_withdraw);
  peer.to_withdraw.clear();
  peer.backlog = peer.due.size();
  if (peer.under_way.empty()) peer.next = now.instant + options_.pause;
}

// What was under way on the old connection is lost, so it is sent again without the backoff.
void Copier::link(Now now, const SiteName& site, bool up) {
  const auto found = peers_.find(site);
  if (found == peers_.end()) return;
  auto& peer = found->second;
  peer.is_linked = up;
  peer.tries = 0;
  peer.next = now.instant + options_.pause;
}

void Copier::has_older_copies(Now now, const SiteName& site) {
  if (peers_.contains(site)) return;
  peers_[site] = {.to_withdraw = jobs_kept_from(site), .next = now.instant, .replaced_at = now.instant};
}

void Copier::policy_changed(Now now) {
  for (auto& [site, peer] : peers_) {
    auto kept = jobs_kept_from(site);
    if (kept.empty()) continue;
    (peer.replaced_at ? peer.to_withdraw : peer.due).merge(kept);
    if (peer.replaced_at) peer.replaced_at = now.instant;
    peer.number = 0;  // what is under way was made under the old policy, so its answer must not count
    peer.next = now.instant + options_.pause;
  }
}

std::set<JobId> Copier::jobs_kept_from(const SiteName& site) const {
  std::set<JobId> kept;
  for (const auto& [id, job] : origin_.jobs()) {
    if (is_kept_from_(*job.record.request, site)) kept.insert(kept.end(), id);
  }
  return kept;
}

void Copier::changed(Now now, const JobId& job) {
  for (auto& [site, peer] : peers_) {
    if (!peer.follows_changes) continue;
    // Idle until now: what changes together with this one goes with it.
    if (peer.due.empty() && peer.under_way.empty()) peer.next = std::max(peer.next, now.instant + options_.pause);
    peer.due.insert(job);
  }
}

// --- Sending --------------------------------------------------------------------------------------------------------

void Copier::step(Now now, const SiteName& from, const CopiesKept& message) {
  const auto found = peers_.find(from);
  if (found == peers_.end() || message.number.daemon != daemon_) return;
  auto& peer = found->second;
  if (message.number.count != peer.number || peer.under_way.empty()) return;
  peer.backlog -= std::min(peer.backlog, peer.under_way.size());
  for (const auto& id : peer.under_way) peer.to_withdraw.erase(id);
  peer.under_way.clear();
  peer.unanswered_since.reset();
  peer.tries = 0;
  peer.next = now.instant + options_.pause;
}

// A copy is withdrawn only once the holders have the job, because a restore may need it until then.
bool Copier::may_withdraw(const Peer& peer) const {
  if (peer.to_withdraw.empty()) return false;
  const auto is_holder = [](const auto& each) { return !each.second.replaced_at; };
  const auto lags = [&](const auto& each) { return is_holder(each) && each.second.backlog > 0; };
  return std::ranges::any_of(peers_, is_holder) && std::ranges::none_of(peers_, lags);
}

// A former holder is sent an unanswered message again too: its answer shows that it can be a holder again.
bool Copier::has_work(const Peer& peer) const {
  if (!peer.is_linked) return false;
  return !peer.under_way.empty() || (peer.replaced_at ? may_withdraw(peer) : !peer.due.empty());
}

void Copier::tick(Now now, Effects& out) {
  for (auto& [site, peer] : peers_) {
    if (peer.next > now.instant || !has_work(peer)) continue;
    if (!peer.under_way.empty()) {  // no answer came, so the records go once more, as they are by now
      peer.due.insert(peer.under_way.begin(), peer.under_way.end());
      peer.under_way.clear();
      ++peer.tries;
    }
    KeepCopies message{.number = {.daemon = daemon_, .count = ++last_number_}};
    may_withdraw(peer) ? add_withdrawals(peer, message) : add_due(site, peer, message);
    peer.number = last_number_;
    peer.next = now.instant + options_.resend.after(peer.tries);
    if (!peer.unanswered_since) peer.unanswered_since = now.instant;
    out.send_durable.push_back({site, std::move(message)});
  }
}

void Copier::add_due(const SiteName& to, Peer& peer, KeepCopies& message) const {
  std::size_t bytes = 0;
  while (!peer.due.empty() && peer.under_way.size() < options_.records_max && bytes < options_.bytes_max) {
    const auto next = peer.due.upper_bound(peer.last);
    peer.last = peer.due.extract(next == peer.due.end() ? peer.due.begin() : next).value();
    peer.under_way.push_back(peer.last);
    const auto* job = origin_.find(peer.last);
    if (job == nullptr) {
      message.gone.push_back(peer.last);
      continue;
    }
    const auto& record = job->record;
    // A job that is newer than the restored backup may have been kept by a rule that the restored policy lacks.
    const bool must_seal = record.former->is_lost || is_kept_from_(*record.request, to);
    message.records.push_back(must_seal ? sealed_copy(record, crypto_) : copied(record));
    bytes += bytes_of(message.records.back());
  }
}

// The withdrawn jobs become due, so that the site gets them if it is a holder again.
void Copier::add_withdrawals(Peer& peer, KeepCopies& message) const {
  std::copy_n(peer.to_withdraw.begin(), std::min(peer.to_withdraw.size(), options_.records_max),
              std::back_inserter(message.gone));
  peer.under_way = message.gone;
  peer.due.insert(message.gone.begin(), message.gone.end());
}

std::optional<Instant> Copier::deadline() const {
  std::optional<Instant> first;
  for (const auto& [site, peer] : peers_) {
    if (has_work(peer)) first = earlier_of(first, peer.next);
  }
  return first;
}

std::optional<Instant> Copier::unanswered_since(const SiteName& site) const {
  const auto found = peers_.find(site);
  return found == peers_.end() ? std::nullopt : found->second.unanswered_since;
}

std::size_t Copier::due() const {
  std::size_t count = 0;
  for (const auto& [site, peer] : peers_) count += peer.replaced_at ? 0 : peer.due.size() + peer.under_way.size();
  return count;
}

}  // namespace hansa
