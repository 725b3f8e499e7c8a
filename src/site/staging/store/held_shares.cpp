#include "src/site/staging/store/held_shares.hpp"

#include <algorithm>

namespace hansa::staging {

void HeldShares::add(Party& party, const ContentHash& hash, const Use& use) {
  auto& item = party.items[hash];
  if (item.holders++ > 0) return;
  item.use = use;
  party.use.stored += use.stored;
  party.use.coming += use.coming;
}

// The caller holds the mutex.
void HeldShares::release(const std::string& holder) {
  const auto held = holders_.extract(holder);
  if (!held) return;
  auto& party = parties_[held.mapped().first];
  for (const auto& hash : held.mapped().second) {
    const auto item = party.items.find(hash);
    if (--item->second.holders > 0) continue;
    party.use.stored -= item->second.use.stored;
    party.use.coming -= item->second.use.coming;
    party.items.erase(item);
  }
  if (party.items.empty()) parties_.erase(held.mapped().first);
}

std::uint64_t HeldShares::reserve(const Wish& wish, const std::function<std::uint64_t(const Use&)>& room_after) {
  const std::lock_guard lock(mutex_);
  release(wish.holder);
  auto& party = parties_[wish.party.share_holder()];
  const auto same = party.items.find(wish.list);
  const auto granted =
      std::min(wish.bytes, same != party.items.end() ? same->second.use.coming : room_after(party.use));
  add(party, wish.list, {.coming = granted});
  holders_[wish.holder] = {wish.party.share_holder(), {wish.list}};
  return granted;
}

void HeldShares::count(const std::string& holder, const ChunkOwner& party, std::vector<ContentHash> stored) {
  const std::lock_guard lock(mutex_);
  release(holder);
  for (const auto& hash : stored) add(parties_[party.share_holder()], hash, {.stored = chunks_.stored_bytes(hash)});
  holders_[holder] = {party.share_holder(), std::move(stored)};
}

void HeldShares::drop(const std::string& holder) {
  const std::lock_guard lock(mutex_);
  release(holder);
}

HeldShares::Use HeldShares::use_of(const ChunkOwner& party) const {
  const std::lock_guard lock(mutex_);
  const auto found = parties_.find(party.share_holder());
  return found == parties_.end() ? Use{} : found->second.use;
}

}  // namespace hansa::staging
