// What is replayed: jobs, sites and the links between them. The readers throw BadInput.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "hansa/policy.hpp"
#include "src/scheduling/policy/rules.hpp"
#include "src/simulator/replay/records.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa::replay {

inline constexpr double trace_seconds_max = 3e8;  // about ten years
inline constexpr double trace_count_max = 1e7;

// The words of `hansa submit --prefer`, and patient for the cheapest that ends by a deadline.
enum class Wish : std::uint8_t { fastest, cheapest, greenest, local, patient };
inline constexpr const char* wish_words[] = {"fastest", "cheapest", "greenest", "local", "patient"};
std::optional<Wish> wish_called(std::string_view word);

// An image or a data set: hosts keep it by its name.
struct TraceVolume {
  std::string name;
  double gb = 0;
};

// Amounts are of the whole job. What is 0 or empty is unknown.
struct TraceJob {
  std::string id, site, user, name;
  double submit_s = 0, run_s = 0, limit_s = 0;
  double nodes = 0, gpus = 0, cpus = 0, memory_gb = 0;
  std::string model;                // on which it took run_s
  std::vector<std::string> models;  // that it may run on
  std::optional<Wish> wish;
  double deadline_s = 0;  // from its submission
  bool is_reclaimable = false;
  double max_cost = 0;
  std::string region;
  double within_ms = 0;
  double input_gb = 0, output_gb = 0;
  TraceVolume image, dataset;
  bool is_local_time = false;  // submit_s is by the clock of its site
  std::size_t home = 0;        // among the sites
};

struct TraceSite {
  std::string name, region;
  std::vector<Pool> pools;                      // cores and memory may be unknown
  std::map<std::string, std::string> settings;  // keys of hansad.toml, with values in TOML
  std::string policy_text;
  std::optional<double> rtt_ms;  // to the middle of the network
  double mbit_s = 0;             // of its links to other sites
  SiteConfig config;
  PolicyRules rules{};
  std::shared_ptr<const Policy> policy;
  std::shared_ptr<const Policy> lending_policy{};  // instead, where jobs are reclaimable
};

using Matrix = std::vector<std::vector<double>>;  // from the site of the row to that of the column
using Speeds = std::map<std::string, double>;     // by a word for a model; other models have 1

struct Trace {
  std::vector<TraceJob> jobs;
  std::vector<TraceSite> sites;
  Matrix rtt_ms, mbit_s;
  Speeds speeds;
  double first_s = 0;  // since 1970, for the hours of policies; submissions count from here
  Notes notes;
  std::shared_ptr<const Policy> central_lending{};

  bool lends() const { return central_lending != nullptr; }
  // Whether any site may charge money or estimate energy.
  bool has_accounts() const;
  bool has_wishes() const;
  bool has_files() const;
};

// Its place, or the number of sites. Case and punctuation count only where sites differ by nothing else.
std::size_t site_called(const std::vector<TraceSite>& sites, const std::string& name);

// Without job steps, and without jobs that never ran.
std::vector<TraceJob> read_jobs(const TextFile& file, Notes& notes);
// Adds its pools, and the speeds of their models. Pools that name no site go to `site`.
void read_sites(const TextFile& file, const std::string& site, Trace& trace);
// The same for a scenario.toml. Returns the path of the scenario that it extends, or nothing.
std::string read_scenario(const TextFile& file, Trace& trace);
// In the order of the sites, or with their names above the columns and before the rows.
Matrix read_matrix(const TextFile& file, const std::vector<TraceSite>& sites, double most);

}  // namespace hansa::replay
