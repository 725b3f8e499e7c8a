// Topology: the sites of a trace, followed by one centre for each federation if the sites are in several.
//
// All centres stand in the middle of the network. So the way through two of them is as long as a direct link would be.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "src/simulator/replay/requests.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

class Topology {
 public:
  // `trace` must outlive this object. Sites that are not federated need no centres.
  Topology(const Trace& trace, bool is_federated) : trace_(trace) {
    for (const auto& site : trace.sites) {
      if (std::ranges::contains(centres_, site.federation, &TraceSite::federation)) continue;
      auto& centre = centres_.emplace_back();
      centre.name = "hansa-centre-" + std::to_string(centres_.size());
      centre.region = site.region;
      centre.federation = site.federation;
      centre.rtt_ms = 0;
      centre.config = site.config;
    }
    if (!is_federated || centres_.size() == 1) centres_.clear();
  }

  const std::vector<TraceSite>& centres() const { return centres_; }
  std::size_t size() const { return trace_.sites.size() + centres_.size(); }
  bool is_centre(std::size_t at) const { return at >= trace_.sites.size(); }
  const TraceSite& site(std::size_t at) const {
    return is_centre(at) ? centres_[at - trace_.sites.size()] : trace_.sites[at];
  }
  Duration one_way(std::size_t from, std::size_t to) const {
    const auto rtt_ms = is_centre(from) || is_centre(to) ? site(from).rtt_to_middle_ms() + site(to).rtt_to_middle_ms()
                                                         : trace_.rtt_ms[from][to];
    return lasting(std::max(0.1, rtt_ms) / 2'000);
  }

 private:
  const Trace& trace_;
  std::vector<TraceSite> centres_;
};

}  // namespace hansa::replay
