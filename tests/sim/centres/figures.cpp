// centres_figures: prints the idle traffic of regions in two tiers, which docs/contributors/benchmarks.md quotes.
#include <chrono>
#include <cstdio>
#include <print>

#include "tests/sim/centres/idle_regions.hpp"

namespace {

void print_row(const char* name, const std::vector<std::size_t>& sizes) {
  const auto traffic = hansa::sim::IdleRegions(sizes).measure(std::chrono::minutes(3), std::chrono::minutes(5));
  std::println("| {} | {} | {:.0f} | {:.0f} | {:.0f} |", name, traffic.pools_seen, traffic.of_member,
               traffic.on_outer_link, traffic.of_national_daemon);
  std::fflush(stdout);
}

}  // namespace

// An argument names how many small regions to simulate in place of the usual rows.
int main(int count, char** arguments) {
  std::println("| regions | pools seen | member, B/s | outer link, B/s | national daemon, B/s |");
  if (count > 1) return print_row(arguments[1], std::vector<std::size_t>(std::stoul(arguments[1]), 3)), 0;
  print_row("3 of 3 sites", {3, 3, 3});
  print_row("1 of 3 sites, 2 of 100", {3, 100, 100});
  print_row("3 of 100 sites", {100, 100, 100});
  print_row("100 of 3 sites", std::vector<std::size_t>(100, 3));
}
