#include "protocol/billing/holder_lists.hpp"

#include <algorithm>
#include <cstring>

namespace hansa::billing {

bool HolderLists::is_own_sealed(const ListRecord& record) const {
  return record.list.kind == ListKind::sealed && lists_.is_own(record.list);
}

// A list of a former store is left out, because its holder does not acknowledge the lines that it has just returned.
bool HolderLists::is_being_written(const ListRecord& record) const {
  return is_own_sealed(record) && record.list.store == site_.store && !record.forked.known();
}

std::uint64_t HolderLists::unacknowledged(const SiteName& peer) const {
  std::uint64_t lines = 0;
  for (const auto& id : lists_.with(site_.peers.identity_of(peer))) {
    if (const auto& record = lists_.at(id); is_being_written(record)) lines += record.count - record.acknowledged;
  }
  return lines;
}

// --- Who answers ----------------------------------------------------------------------------------------------------

void HolderLists::follow_acknowledgements(Instant now) {
  const auto before = std::exchange(waits_, {});
  for (const auto& [id, record] : lists_.all()) {
    if (record.acknowledged == record.count || !is_being_written(record)) continue;
    const auto& peer = record.list.origin;
    if (record.list.origin_key != site_.peers.identity_of(peer)) continue;
    const auto known = before.find(peer);
    const bool is_stuck = known != before.end() && known->second.acknowledged == record.acknowledged;
    waits_[peer] = {.acknowledged = record.acknowledged, .since = is_stuck ? known->second.since : now};
  }
}

std::optional<Instant> HolderLists::unanswered_since(const SiteName& peer) const {
  const auto found = waits_.find(peer);
  return found == waits_.end() ? std::nullopt : std::optional(found->second.since);
}

bool HolderLists::are_complete() const {
  const auto is_complete = [this](const auto& each) { return each.second.is_over && unacknowledged(each.first) == 0; };
  return !passes_.empty() && returned_ == booking_.returned() && std::ranges::all_of(passes_, is_complete);
}

// --- Filling the lists ----------------------------------------------------------------------------------------------

// Records that one peer has returned after a restore may be missing at the holders, so finished passes begin again.
void HolderLists::follow(Now now) {
  follow_acknowledgements(now.instant);
  const auto holders = site_.peers.holders();
  const bool have_returned = std::exchange(returned_, booking_.returned()) != booking_.returned();
  std::erase_if(passes_, [&](const auto& each) {
    return std::ranges::count(holders, each.first) == 0 || (have_returned && each.second.is_over);
  });
  for (const auto& holder : holders) {
    if (site_.keeps_charges(holder) && !passes_[holder].is_over && !next_) next_ = now.instant;
  }
}

// A pass that has to wait for its holder is taken up again by follow().
void HolderLists::tick(Now now, Effects& out) {
  constexpr Duration pause = std::chrono::milliseconds(20);
  if (now.instant < next_.value_or(end_of_time)) return;
  next_.reset();
  for (auto& [holder, pass] : passes_) {
    if (!pass.is_over && advance(now, holder, pass, out)) next_ = now.instant + pause;
  }
}

// A list with lines that the pass has not read. The holder's own lists come first, because they say what it has.
std::optional<ListId> HolderLists::next_list(const SiteName& holder, Pass& pass) const {
  const auto key = site_.peers.identity_of(holder);
  std::optional<ListId> other;
  for (const auto& [id, record] : lists_.all()) {
    if (!is_own_sealed(record) || pass.read[id] == record.count) continue;
    if (record.list.origin_key == key && !record.forked.known()) return id;
    if (!other) other = id;
  }
  return other;
}

// Compares the next lines, and returns whether the pass can go on at once. New records queue behind the lines that are
// written here, so only a few messages' worth may be unacknowledged.
bool HolderLists::advance(Now now, const SiteName& holder, Pass& pass, Effects& out) {
  constexpr std::size_t lines_at_once = 2 * charges_max, unacknowledged_max = 8 * charges_max;
  const auto key = site_.peers.identity_of(holder);
  if (key.is_zero() || sync_.awaits_sealed_from(holder) || unacknowledged(holder) > unacknowledged_max) return false;
  const auto id = next_list(holder, pass);
  if (!id) {
    pass = {.is_over = true};
    return false;
  }
  const bool is_at_holder = lists_.at(*id).list.origin_key == key && !lists_.at(*id).forked.known();
  const auto rows = lists_.range({*id, pass.read[*id] + 1}, lines_at_once);
  pass.read[*id] += rows.size();
  for (const auto& row : rows) {
    const auto& sealed = row.charge.value.text;
    std::uint64_t hash = 0;
    std::memcpy(&hash, site_.crypto.hash(sealed).bytes.data(), sizeof hash);
    if (pass.has.insert(hash).second && !is_at_holder) booking_.write_sealed(now, holder, sealed, out);
  }
  return !rows.empty();
}

}  // namespace hansa::billing
