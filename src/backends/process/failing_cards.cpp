#include "src/backends/process/failing_cards.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "src/node/run/run_files.hpp"

namespace hansa {

static constexpr const char* failing_cards_file = ".failing-cards";

FailingCards::FailingCards(std::string folder, WallTime now) : folder_(std::move(folder)) {
  std::istringstream lines(read_file_at(open_folder(folder_).get(), failing_cards_file).value_or(""));
  Key card;
  for (WallTime since; lines >> std::quoted(card.vendor) >> std::quoted(card.id) >> since.unix_ms;)
    out_[card] = {std::min(since, now), now};
}

void FailingCards::save() {
  if (is_saved_) return;
  std::ostringstream lines;
  for (const auto& [card, out] : out_)
    lines << std::quoted(card.vendor) << ' ' << std::quoted(card.id) << ' ' << out.since.unix_ms << '\n';
  is_saved_ = write_file_at(open_folder(folder_).get(), failing_cards_file, lines.str(), 0600);
}

void FailingCards::ended(const RunOnCards& run, WallTime now) {
  const bool has_failed = streaks_.ended(run);
  for (const auto& id : run.ids) {
    if (has_failed) suspects_.insert({run.node, id});
  }
  withdraw_blamed(now);
}

void FailingCards::worked(const Key& card, WallTime started, WallTime now) {
  streaks_.worked(card.vendor, {card.id}, started, now);
  withdraw_blamed(now);
}

void FailingCards::withdraw_blamed(WallTime now) {
  std::set<Key> still_suspect;
  for (const auto& streak : streaks_.streaks(now)) {
    const Key card{streak.node, streak.id};
    if (streak.neighbour_works && out_.try_emplace(card, Out{now, now}).second) is_saved_ = false;
    if (!is_out(card) && suspects_.contains(card)) still_suspect.insert(card);
  }
  suspects_ = std::move(still_suspect);
  save();
}

// The absolute difference keeps a clock that was set back from delaying the probe.
bool FailingCards::wants_probe(const Key& card, WallTime now) const {
  const auto out = out_.find(card);
  if (out == out_.end()) return suspects_.contains(card);
  return std::abs(now.unix_ms - out->second.probed.unix_ms) >= probe_pause.count();
}

bool FailingCards::probed(const Key& card, ProbeVerdict verdict, WallTime now) {
  const auto out = out_.find(card);
  if (out == out_.end()) return suspects_.erase(card) > 0 && verdict == ProbeVerdict::failed;
  out->second.probed = now;
  const bool has_rested = now.unix_ms - out->second.since.unix_ms >= untested_pause.count();
  if (verdict == ProbeVerdict::passed || (verdict == ProbeVerdict::untested && has_rested)) {
    out_.erase(out);
    is_saved_ = false;
    streaks_.worked(card.vendor, {card.id}, now, {});  // clears its failures, but is no evidence against its neighbours
    save();
  }
  return false;
}

}  // namespace hansa
