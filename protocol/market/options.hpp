// The knobs of the market.
#pragma once

#include <cstddef>
#include <cstdint>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct MarketOptions {
  // --- Whom to ask.

  // Sites asked for one call. Raising it finds better places from old digests and costs messages and holds. Sane: 2–16.
  std::size_t fanout = 4;
  // Sites asked for a question without an award (submit --test-only). Sane: 4–64.
  std::size_t quote_fanout = 16;
  // Sites asked for a job that ranks by cost or CO2, or has a cost limit: only a bid tells those. Sane: 16–256.
  std::size_t compare_fanout = 64;
  // Candidates expected to end this close to each other are as good as equal: chance decides among them, so that many
  // origins do not all ask the same. Raising it spreads more and places worse. Sane: 0–60 s.
  Duration near_tie = std::chrono::seconds(5);
  // Assumed of a link that was not measured yet, in bytes a second.
  double bandwidth_unknown = 50e6;

  // --- How long a call is open.

  // A bidder that is silent for longer is left out; never less than three times the slowest round trip asked.
  // Raising it waits for slower sites, and holds others' units longer. Sane: 50 ms–5 s.
  Duration answer_by = std::chrono::milliseconds(200);
  // The same for a job that ranks by cost or CO2, which loses more by a missing bid. Below the time of a hold.
  Duration compare_answer_by = std::chrono::seconds(1);
  // A call that found a start at once on the most wanted model closes early if the files take no longer than this.
  Duration early_transfer_max = std::chrono::seconds(1);
  // A bid is not taken up in the last part of its life: the award has to arrive within it.
  Duration bid_life_min = std::chrono::milliseconds(500);

  // --- When a job that could stay moves.

  // What another site must gain, doubled for each time that the job was awarded away before. Raising it moves fewer
  // jobs for less. Sane: 1 s–10 min.
  Duration margin = std::chrono::seconds(3);
  std::uint32_t margin_doublings_max = 10;
  // What an offer with a price must gain over a free one, beyond that. Sane: 0–2 h.
  Duration paid_gain_min = std::chrono::seconds(30);

  // How often a job is taken out of a queue for another one. The last time only for a start at once.
  std::uint32_t moves_max = 2;

  // --- How often it is asked again for those who wait.

  // Between two calls for equal jobs, when gossip tells of something better. Sane: 100 ms–1 min.
  Duration call_interval = std::chrono::seconds(1);
  // A call that brought nothing doubles the pause, up to this. Sane: 5 s–10 min.
  Duration call_interval_max = std::chrono::seconds(30);
  // Jobs that wait are looked at again after this even if gossip told nothing. Sane: 5 s–10 min.
  Duration look_again = std::chrono::seconds(30);
  // Jobs that wait in a queue ask only for free units, but after this pause for promises too. It doubles each time, up
  // to 64 times this. Sane: 1–30 min.
  Duration compare_again = std::chrono::minutes(10);

  // --- Work within one tick.

  // Calls open at a time; more wait their turn. Sane: 16–1,024.
  std::size_t calls_open_max = 256;
  // Kinds of waiting jobs looked at in one tick, and sites weighed for them; the rest follows after `scan_pace`.
  std::size_t scan_groups_max = 64;
  std::size_t scan_sites_max = 4'096;
  Duration scan_pace = std::chrono::milliseconds(20);

  // --- Passing over.

  // A host that refused or gave back is passed over, for that job at once, for all after `failures_tolerated` in a row;
  // first for this long, doubled each time up to the last.
  Duration pass_over_first = std::chrono::seconds(2);
  Duration pass_over_last = std::chrono::minutes(10);
  std::uint32_t failures_tolerated = 3;
  // A site that says it is called too often is not called for as long as it says, but no longer than this.
  Duration wait_when_told_max = std::chrono::minutes(1);

  // Sites named in an explanation.
  std::size_t explained_sites_max = 64;
};

// Names the first value that makes no sense.
Status validate(const MarketOptions& options);

}  // namespace hansa
