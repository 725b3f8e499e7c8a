#include "src/simulator/replay/history_recording.hpp"

#include <algorithm>

#include "protocol/membership/membership.hpp"

namespace hansa::replay {
namespace {

history::HistoryStore new_history(const std::string& path, const Trace& trace) {
  auto store = history::HistoryStore::create_simulated(path, trace.sites.front().config.billing.utc_offset_minutes);
  if (!store) throw BadInput(store.error().text);
  return std::move(*store);
}

}  // namespace

HistoryRecording::HistoryRecording(const std::string& path, const Trace& trace, WallTime now)
    : trace_(trace),
      store_(new_history(path, trace)),
      first_s_(now.unix_ms / 1'000 -
               static_cast<std::int64_t>(std::ranges::max_element(trace.jobs, {}, &TraceJob::submit_s)->submit_s)) {
  for (const auto& site : trace.sites) currencies_[site.name] = site.config.billing.currency;
}

// Reads the membership directly: an API call to the site would be an event, and would change the course of the replay.
void HistoryRecording::sample(const Membership& membership) {
  SiteList list;
  const auto note = [&](const SiteRecord& record, const CapacityDigest& digest, MemberState state) {
    list.sites.push_back(
        {.record = {.value = record}, .state = state, .pools = digest.pools, .waiting = digest.waiting});
  };
  if (const auto* own = membership.own_digest()) note(membership.own_record()->value, own->value, MemberState::alive);
  for (const auto& [site, member] : membership.members()) {
    if (member.digest) note(member.record->value, member.digest->value, member.state);
  }
  add(std::move(list));
}

// The digest of the central site lists the pools of all sites, in the order of the trace.
void HistoryRecording::sample_central(const CapacityDigest& digest) {
  SiteList list;
  auto told = digest.pools.begin();
  for (const auto& site : trace_.sites) {
    auto& view = list.sites.emplace_back();
    view.record.value = {.site = {site.name}, .region = site.region, .pools = site.pools};
    view.waiting.emplace();
    for (const auto& pool : site.pools) view.pools.push_back({.pool = pool.name, .counts = (told++)->counts});
  }
  list.sites.front().waiting = digest.waiting;
  add(std::move(list));
}

void HistoryRecording::add(SiteList list) {
  for (auto& site : list.sites) {
    site.connected = true;
    site.record.value.labels = {std::string(currency_label) + currencies_[site.record.value.site.value]};
  }
  store_.add(first_s_ + next_s_, every_s, history::sample_of(list));
  next_s_ += every_s;
}

void HistoryRecording::save() {
  if (const auto saved = store_.save(); !saved) throw BadInput(saved.error().text);
}

}  // namespace hansa::replay
