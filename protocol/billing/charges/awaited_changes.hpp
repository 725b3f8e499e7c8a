// Whether a restored site still lacks changes, such as revoked tokens, that it had backed up at peers (its holders).
#pragma once

#include <algorithm>
#include <set>

#include "protocol/billing/charges/recovery.hpp"
#include "protocol/copies/holders.hpp"
#include "protocol/copies/restored_state.hpp"

namespace hansa::billing {

// Whether such changes may be missing, judged from the journal alone. The daemon asks before its controller runs.
inline bool may_await_changes(const Documents& documents, const StoreId& store) {
  for (const auto& kept : recovery_table.load(documents)) {
    if (kept.store == store) return !kept.complete || !changes_table.load(documents).empty();
  }
  return !former_stores_in(documents).empty();
}

// Whether to keep waiting for peers to send changes back. Older tokens are refused meanwhile, so one of the two usual
// holders is enough: both have each change. `sealed_back` lists the peers that have sent theirs.
inline bool awaits_changes(const Context& site, const Recovery& recovery, const std::set<SiteName>& sealed_back) {
  if (recovery.is_complete()) return false;
  const auto is_awaited = [&](const SiteName& peer) { return recovery.awaits(peer) && !sealed_back.contains(peer); };
  const auto is_answering = [&](const SiteName& peer) { return is_awaited(peer) && site.peers.is_connected(peer); };
  const auto usual = choose_holders(site.self, site.peers.all().value_or(std::vector<SiteName>()), 2);
  return std::ranges::all_of(usual, is_awaited) || std::ranges::any_of(site.peers.holders(), is_awaited) ||
         std::ranges::any_of(recovery.awaited(), is_answering);
}

}  // namespace hansa::billing
