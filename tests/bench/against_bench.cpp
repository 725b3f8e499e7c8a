// The rates of two builds, measured in turns. Each line has the medians of both, and the median of their ratios.
//
//   hansa_bench_against PROGRAMS OTHER_PROGRAMS SCRATCH [section…]
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <set>

#include "tests/bench/rates.hpp"

namespace hansa::bench {
namespace {

void filled(BenchSite& site) {
  block(site);
}

void idle(BenchSite& /*site*/) {}

void with_a_long_queue(BenchSite& site) {
  block(site);
  bulk_per_second(site, 1000, 100);
}

double restarts_per_second(BenchSite& site) {
  site.stop(SIGKILL);
  return 1 / site.start();
}

struct Section {
  const char* name;
  const char* what;
  const char* pool;
  std::function<void(BenchSite&)> prepare;
  std::function<double(BenchSite&)> rate;
};

const std::vector<Section> sections{
    {"trivial", "trivial jobs, submitted to finished", wide_pool, idle, trivial_jobs_per_second},
    {"command", "hansa submit in a loop", small_pool, filled, commands_per_second},
    {"submissions", "submissions of one client", small_pool, filled,
     [](auto& site) { return submissions_per_second(site, 1, 300); }},
    {"submissions", "submissions of 64 clients", small_pool, filled,
     [](auto& site) { return submissions_per_second(site, 64, 60); }},
    {"submissions", "submissions in bulk", small_pool, filled,
     [](auto& site) { return bulk_per_second(site, 1000, 4); }},
    {"restart", "restarts with 100,000 pending jobs", small_pool, with_a_long_queue, restarts_per_second},
};

void compare(const Section& section, const char* programs, const char* others, const std::filesystem::path& scratch) {
  BenchSite site(programs, scratch, {.name = "this", .pools = {section.pool}});
  BenchSite other(others, scratch, {.name = "other", .pools = {section.pool}});
  for (auto* each : {&site, &other}) {
    each->start();
    section.prepare(*each);
  }
  const auto rates = turn_by_turn([&] { return section.rate(site); }, [&] { return section.rate(other); });
  std::printf("%-38s %10.2f %10.2f %6.2f\n", section.what, rates.rate, rates.reference, rates.share);
  std::fflush(stdout);
}

}  // namespace
}  // namespace hansa::bench

int main(int argc, char** argv) try {
  using namespace hansa::bench;
  if (argc < 4) give_up("usage: hansa_bench_against PROGRAMS OTHER_PROGRAMS SCRATCH [section…]");
  const std::set<std::string> wanted(argv + 4, argv + argc);
  for (const auto& name : wanted) {
    if (std::ranges::any_of(sections, [&](const auto& section) { return name == section.name; })) continue;
    give_up("no section is called '" + name + "'; there are trivial, command, submissions and restart");
  }
  std::printf("%-38s %10s %10s %6s\n", "a second; a ratio above 1 is faster", "this", "other", "ratio");
  int number = 0;
  for (const auto& section : sections) {
    if (!wanted.empty() && !wanted.contains(section.name)) continue;
    compare(section, argv[1], argv[2], std::filesystem::path(argv[3]) / std::to_string(++number));
  }
} catch (const std::exception& problem) {
  std::fprintf(stderr, "bench: %s\n", problem.what());
  return 1;
}
