// Topology: the links that a simulated federation lacks for good, beside the faults that come and go.
#pragma once

#include <string>
#include <vector>

#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

enum class Topology : std::uint8_t {
  two_regions,  // only the first site of each half has a link to the other half
  star,         // all links end at the first site
  random_gaps,  // up to half of the pairs lack a link, but a chain of links joins all sites
};
inline constexpr std::uint64_t topology_count = 3;

// Call this before any site starts.
void remove_links(Federation& federation, Topology topology, Rng rng);

// Lets some minutes pass without any fault, and names each site that began to suspect a member in them.
std::vector<std::string> suspicions_at_rest(Federation& federation);

}  // namespace hansa::sim
