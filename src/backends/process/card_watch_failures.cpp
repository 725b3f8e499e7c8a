// CardWatch's use of FailingCards: it reports how jobs end on each card, and runs the probe that tests a card.
#include <algorithm>

#include "src/backends/process/card_watch.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

static FailingCards::Key key_of_card(const AcceleratorVendor& vendor, const Card& card) {
  return {std::string(vendor.name), card.id};
}

bool CardWatch::is_withdrawn(Vendor vendor, const Card& card) const {
  return failing_.is_out(key_of_card(*vendor, card));
}

void CardWatch::count(const RunKey& run, const RunCards& cards, const Outcome& outcome) {
  const std::lock_guard lock(mutex_);
  failing_.ended({run, cards.user, outcome, cards.vendor, cards.own_ids}, {wall_ms()});
}

// A job may run for days, so its cards count as working once it has run for EarlyFailures::soon, not only at its end.
void CardWatch::count_survivors() {
  const std::lock_guard lock(mutex_);
  const WallTime now{wall_ms()};
  for (const auto& [run, job] : jobs_) {
    if (now.unix_ms - job.since.unix_ms <= EarlyFailures::soon.count()) continue;
    for (const auto& card : vendors_.at(job.vendor).cards) {
      if (std::ranges::count(job.numbers, card.number) > 0)
        failing_.worked(key_of_card(*job.vendor, card), job.since, now);
    }
  }
  failing_.save();
}

// The probe must not disturb a job, and a card with a known fault needs none.
Cards CardWatch::idle_cards(Vendor vendor) const {
  const std::lock_guard lock(mutex_);
  auto cards = vendors_.at(vendor).cards;
  std::erase_if(cards, [&](const Card& card) { return card.fault != CardFault::none || has_job(vendor, card.number); });
  return cards;
}

// The lock is released while the probe runs, so that a slow probe delays no start.
void CardWatch::probe_failing_cards(Vendor vendor) {
  for (const auto& card : idle_cards(vendor)) {
    const auto key = key_of_card(*vendor, card);
    std::unique_lock lock(mutex_);
    if (!failing_.wants_probe(key, {wall_ms()}) || has_job(vendor, card.number)) continue;
    lock.unlock();
    const auto verdict = probe_.run(*vendor, card.id);
    lock.lock();
    const bool has_suspect_failed = failing_.probed(key, verdict, {wall_ms()});
    lock.unlock();
    if (has_suspect_failed) probe_neighbour_of(vendor, card);
  }
}

// Probes the last idle card, which is the least likely to get a job meanwhile.
void CardWatch::probe_neighbour_of(Vendor vendor, const Card& suspect) {
  auto cards = idle_cards(vendor);
  std::unique_lock lock(mutex_);
  std::erase_if(cards, [&](const Card& card) { return card.id == suspect.id || is_withdrawn(vendor, card); });
  lock.unlock();
  if (cards.empty() || probe_.run(*vendor, cards.back().id) != ProbeVerdict::passed) return;
  lock.lock();
  failing_.worked(key_of_card(*vendor, cards.back()), {wall_ms()}, {wall_ms()});
}

}  // namespace hansa
