#include "protocol/billing/charges/recovery.hpp"

#include <algorithm>

#include "protocol/billing/records/rules.hpp"
#include "protocol/copies/restored_state.hpp"

namespace hansa::billing {

// Begins or resumes the wait for peers after a restore. The wait has its own record, because the journal's list of
// former stores, which shows that there was a restore, may be dropped before every peer has answered.
void Recovery::restore(const Documents& documents) {
  for (const auto& kept : recovery_table.load(documents)) {
    if (kept.store == site_.store) record_ = kept;
  }
  if (record_.store == site_.store || former_stores_in(documents).empty()) return;
  record_ = {.store = site_.store, .complete = !keeps(MoneyRule::restore_awaits_hosts)};
  is_saved_ = false;
}

void Recovery::heard(const SiteName& peer, Effects& out) {
  if (!awaits(peer)) return;
  record_.heard.push_back(peer);
  recovery_table.put("", record_, out);
}

// The wait's beginning and end are saved with the next commit. A crash before that only repeats the check.
bool Recovery::completes(Effects& out) {
  const bool ends = !record_.complete && site_.peers.all() && awaited().empty();
  if (ends) {
    record_.complete = true;
    is_saved_ = false;
  }
  if (!out.persist.empty() && !std::exchange(is_saved_, true)) recovery_table.put("", record_, out);
  return ends;
}

// A peer of an older release keeps no list for this site, as its labels show, so it is not awaited.
bool Recovery::awaits(const SiteName& peer) const {
  if (record_.complete || std::find(record_.heard.begin(), record_.heard.end(), peer) != record_.heard.end())
    return false;
  return site_.peers.record_of(peer) == nullptr || site_.keeps_charges(peer);
}

// Disconnected peers come first, because error messages name only the first, and they likely cause the wait.
std::vector<SiteName> Recovery::awaited() const {
  auto peers = site_.trading_peers();
  std::erase_if(peers, [this](const SiteName& peer) { return !awaits(peer); });
  std::stable_partition(peers.begin(), peers.end(),
                        [this](const SiteName& peer) { return !site_.peers.is_connected(peer); });
  return peers;
}

}  // namespace hansa::billing
