// The keys that trade speed against cost: gossip, connections, placement.
#include "messages/allowed.hpp"
#include "messages/links.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/base/os/proxy.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

using Milliseconds = std::chrono::milliseconds;

bool is_score(std::string_view name) {
  return find_score(name).ok();
}

Reason known_scores() {
  std::string names;
  for (const auto* score : scores()) names += (names.empty() ? "" : ", ") + std::string(score->name());
  return Reason(ReasonCode::allows_one_of, {{"words", names}});
}

}  // namespace

std::vector<Setting> tuning_settings() {
  return {
      duration_setting<Milliseconds>(
          {"gossip", "protocol_period_ms",
           "One member is probed in each period; all other gossip times follow from it. A shorter period detects dead "
           "sites sooner and sends more. Keep it above a few round trips of the slowest link."},
          HANSA_AT(gossip.protocol_period), Milliseconds(50), Milliseconds(60'000)),
      number_setting({"gossip", "helpers", "How many other members are asked to probe one that does not answer."},
                     HANSA_AT(gossip.helpers), 1, 10),
      real_setting({"gossip", "suspicion_periods",
                    "How many periods pass before a site that every member suspects counts as failed."},
                   HANSA_AT(gossip.suspicion_periods), 3, 20),
      number_setting({"gossip", "fan_out", "How many members receive news between two probes."},
                     HANSA_AT(gossip.fan_out), 1, 10),
      size_setting({"gossip", "message_bytes_max", "The most bytes of gossip in one probe."},
                   HANSA_AT(gossip.message_bytes_max), 500, 64u << 10),
      duration_setting<Milliseconds>({"gossip", "digest_interval_min_ms",
                                      "The shortest interval between two announcements of this site's capacity."},
                                     HANSA_AT(gossip.digest_interval_min), Milliseconds(10), Milliseconds(60'000)),

      duration_setting<Milliseconds>({"link", "handshake_ms", "The time limit for the handshake of a new connection."},
                                     HANSA_AT(link.handshake), Milliseconds(100), Milliseconds(60'000)),
      duration_setting<Milliseconds>(
          {"link", "heartbeat_ms",
           "The interval between heartbeats on an idle connection; it grows with the number of peers."},
          HANSA_AT(link.heartbeat), Milliseconds(50), Milliseconds(60'000)),
      duration_setting<Milliseconds>({"link", "silence_max_ms", "A connection that is silent for this long is closed."},
                                     HANSA_AT(link.silence_max), Milliseconds(100), Milliseconds(600'000)),
      number_setting({"link", "protocol_max",
                      "The newest protocol version to speak with other sites. Each pair of sites already agrees on the "
                      "newest that both know. Lower this to hold back a new version until every site has it."},
                     HANSA_AT(link.protocol_max), spoken_versions.oldest, spoken_versions.newest),
      text_setting({"link", "proxy", "The proxy through which this site joins and connects to other sites."},
                   HANSA_AT(link.proxy), ReasonCode::allows_proxy,
                   [](std::string_view url) { return url.empty() || parse_proxy(url).has_value(); }),
      switch_setting(
          {"link", "proxy_from_environment",
           "While proxy is empty, follow the daemon's variables https_proxy, all_proxy, http_proxy and no_proxy."},
          HANSA_AT(link.proxy_from_environment)),
      list_setting({"link", "no_proxy", "The hosts that are dialled without the proxy. A name includes all below it."},
                   HANSA_AT(link.no_proxy), ReasonCode::allows_proxy_exemptions,
                   [](std::string_view host) {
                     return parse_ipv4_range(host) || (!host.empty() && host.find_first_of(" ,/") == host.npos);
                   }),

      text_setting(
          {"placement", "order",
           "The order of this site's queue. short-first: jobs that are expected to be short may pass others, within a "
           "bound. fifo: by arrival. Under Slurm, Slurm's order holds."},
          HANSA_AT(placement.order), ReasonCode::allows_order,
          [](std::string_view text) { return text == "short-first" || text == "fifo"; }),
      switch_setting({"placement", "fair_shares",
                      "Let the jobs of users, budgets and sites that have used less go first, also in what is handed "
                      "to Slurm. The policy file has the weights. No effect with the order fifo."},
                     HANSA_AT(placement.fair_shares)),
      text_setting({"placement", "score", "How bids are compared; hansa simulate shows the effect of each score."},
                   HANSA_AT(placement.score), known_scores(), is_score),
      duration_setting<Milliseconds>(
          {"placement", "margin_ms",
           "A job moves to another site only if it would start there at least this much sooner, transfer included. A "
           "larger value keeps jobs at home; 0 moves them for no gain."},
          HANSA_AT(placement.margin), Milliseconds(0), Milliseconds(86'400'000)),
      duration_setting<std::chrono::seconds>({"placement", "paid_gain_min_s",
                                              "With the score balanced, a job leaves a free place for one that costs "
                                              "money only if it would end at least this much sooner."},
                                             HANSA_AT(placement.paid_gain_min), std::chrono::seconds(0),
                                             std::chrono::seconds(2'592'000)),
      number_setting({"placement", "fan_out", "The most sites that are asked for bids at once."},
                     HANSA_AT(placement.fan_out), 1, 64),
      duration_setting<Milliseconds>({"placement", "answer_by_ms",
                                      "How long to wait for bids. Allow at least three times the slowest round trip."},
                                     HANSA_AT(placement.answer_by), Milliseconds(10), Milliseconds(60'000)),
      duration_setting<Milliseconds>(
          {"placement", "call_again_ms", "The shortest interval between two calls for bids for a waiting job."},
          HANSA_AT(placement.call_again), Milliseconds(100), Milliseconds(3'600'000)),
      duration_setting<Milliseconds>({"placement", "bid_hold_ms",
                                      "How long a bid reserves units that could start at once. A longer time serves "
                                      "distant callers; units stay idle when a caller vanishes."},
                                     HANSA_AT(placement.bid_hold), Milliseconds(100), Milliseconds(2'000)),
      duration_setting<Milliseconds>({"placement", "bid_valid_ms", "How long a bid can be accepted."},
                                     HANSA_AT(placement.bid_valid), Milliseconds(200), Milliseconds(600'000)),
  };
}

}  // namespace hansa
