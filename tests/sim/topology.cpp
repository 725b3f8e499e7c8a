#include "tests/sim/topology.hpp"

namespace hansa::sim {
namespace {

std::vector<std::uint64_t> suspicions_of_each(const Federation& federation) {
  std::vector<std::uint64_t> counts;
  for (const auto& site : federation.sites())
    counts.push_back(site->is_up() ? site->controller().membership().counters().suspicions_total : 0);
  return counts;
}

bool all_know_their_links(Federation& federation) {
  for (const auto& site : federation.sites()) {
    for (const auto& peer : federation.sites()) {
      const bool is_linked = federation.network().connected(site->name(), peer->name());
      const auto reach = site->controller().membership().reach(peer->name());
      if (site != peer && (reach == Reach::own_link) != is_linked) return false;
    }
  }
  return true;
}

}  // namespace

void remove_links(Federation& federation, Topology topology, Rng rng) {
  const auto& sites = federation.sites();
  const auto second_half = sites.size() / 2;
  for (std::size_t b = 1; b < sites.size(); ++b) {
    const auto kept = rng.below(b);  // each site keeps a link to an earlier one
    for (std::size_t a = 0; a < b; ++a) {
      const bool crosses = a < second_half && b >= second_half;
      const bool is_missing = (topology == Topology::two_regions && crosses && (a != 0 || b != second_half)) ||
                              (topology == Topology::star && a != 0) ||
                              (topology == Topology::random_gaps && a != kept && rng.below(2) == 0);
      if (is_missing) federation.network().remove_link(sites[a]->name(), sites[b]->name());
    }
  }
}

std::vector<std::string> suspicions_at_rest(Federation& federation) {
  // The network may delay the notice of a healed link for minutes. Until it arrives, that fault still lasts.
  const auto patience = federation.timeline().now() + std::chrono::minutes(15);
  while (!all_know_their_links(federation)) {
    if (federation.timeline().now() >= patience) return {"at rest, a site is wrong about one of its links"};
    federation.run_until(federation.timeline().now() + std::chrono::seconds(1));
  }
  // A site that has just started needs some seconds to announce the links that it lacks.
  federation.run_until(federation.timeline().now() + std::chrono::minutes(1));
  const auto before = suspicions_of_each(federation);
  federation.run_until(federation.timeline().now() + std::chrono::minutes(2));
  const auto after = suspicions_of_each(federation);
  std::vector<std::string> found;
  for (std::size_t i = 0; i < after.size(); ++i) {
    if (after[i] > before[i]) found.push_back("at rest, " + federation.sites()[i]->name().value + " suspects a member");
  }
  return found;
}

}  // namespace hansa::sim
