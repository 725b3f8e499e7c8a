// What the benchmarks ask of a site, and how they make one figure of several measurements.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "tests/bench/site.hpp"

namespace hansa::bench {

inline constexpr auto small_pool = "name=cpu,nodes=1,cpus=1,memory_gb=16";
inline constexpr auto wide_pool = "name=cpu,nodes=8,cpus=64,memory_gb=64";

// A job outlives its daemon, but not the benchmark's folder. The fake backend passes over the loop, and sleeps.
inline constexpr auto until_the_end = "while [ -d $PWD ]; do sleep 1; done; [ -d $PWD ] || exit; sleep 3000";

// HANSA_BENCH_BRIEF=1: measure once, only to see that the benchmark works.
bool is_brief();

double seconds_since(std::chrono::steady_clock::time_point begin);
double percentile(std::vector<double> values, double part);
double median_of_five(const std::function<double()>& measure);

// Rates, and their share of a reference. Both are measured turn by turn: a machine's speed moves from one second to the
// next.
struct Beside {
  double rate = 0;
  double reference = 0;
  double share = 0;
};

Beside turn_by_turn(const std::function<double()>& rate, const std::function<double()>& reference);

std::string job(const std::string& script);

// Fills the only core of a site with `small_pool` for the whole benchmark.
void block(const BenchSite& site);

double submissions_per_second(const BenchSite& site, int clients, int each);
double bulk_per_second(const BenchSite& site, int lines, int requests);
// From their submission to their end.
double trivial_jobs_per_second(const BenchSite& site);
// `hansa submit` in a loop.
double commands_per_second(const BenchSite& site);
double starts_per_second(const std::vector<std::string>& words);

}  // namespace hansa::bench
