// What is replayed: jobs, sites and the round trips between them. The readers throw BadInput.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "hansa/policy.hpp"
#include "src/config/site_config.hpp"
#include "src/replay/records.hpp"

namespace hansa::replay {

inline constexpr double trace_seconds_max = 3e8;  // about ten years
inline constexpr double trace_count_max = 1e7;

// Amounts are of the whole job. What is 0 or empty is unknown.
struct TraceJob {
  std::string id, site, user, name;
  double submit_s = 0, run_s = 0, limit_s = 0;
  double nodes = 0, gpus = 0, cpus = 0, memory_gb = 0;
  std::size_t home = 0;  // among the sites
};

struct TraceSite {
  std::string name, region;
  std::vector<Pool> pools;  // cores and memory may be unknown
  SiteConfig config;
  std::shared_ptr<const Policy> policy;
};

struct Trace {
  std::vector<TraceJob> jobs;
  std::vector<TraceSite> sites;
  std::vector<std::vector<double>> rtt_ms;  // empty: all are near
  double first_s = 0;                       // since 1970, for the hours of policies; submissions count from here
};

// Without job steps, and without jobs that never ran.
std::vector<TraceJob> read_jobs(const TextFile& file);
// Adds its pools. Those that name no site go to `site`.
void read_sites(const TextFile& file, const std::string& site, std::vector<TraceSite>& sites);
std::vector<std::vector<double>> read_round_trips(const TextFile& file, std::size_t sites);

}  // namespace hansa::replay
