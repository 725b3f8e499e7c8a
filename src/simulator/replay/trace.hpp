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

// The values of `hansa submit --prefer`, and `patient`, which means the cheapest offer that ends by a deadline.
enum class Wish : std::uint8_t { fastest, cheapest, greenest, local, patient };
inline constexpr const char* wish_words[] = {"fastest", "cheapest", "greenest", "local", "patient"};
std::optional<Wish> wish_called(std::string_view word);

// An image or a data set. Hosts cache it under its name.
struct TraceVolume {
  std::string name;
  double gb = 0;
};

// Amounts are totals over all nodes of the job. A field that is 0 or empty is unknown.
struct TraceJob {
  std::string id, site, user, name;
  double submit_s = 0, run_s = 0, limit_s = 0;
  double nodes = 0, gpus = 0, cpus = 0, memory_gb = 0;
  std::string model;                // the accelerator model on which the job took run_s
  std::vector<std::string> models;  // the models that the job may run on
  std::optional<Wish> wish;
  double deadline_s = 0;  // counted from the job's submission
  bool is_reclaimable = false;
  double max_cost = 0;
  std::string region;
  double within_ms = 0;
  double input_gb = 0, output_gb = 0;
  TraceVolume image, dataset;
  bool is_local_time = false;  // submit_s is in the local time of the job's site
  std::size_t home = 0;        // the index of the job's site in Trace::sites
};

struct TraceSite {
  std::string name, region;
  std::string federation{};                     // sites of different federations deal through centres
  std::vector<Pool> pools;                      // cores and memory may be unknown
  std::map<std::string, std::string> settings;  // keys of hansad.toml, with values in TOML
  std::string policy_text;
  std::optional<double> rtt_ms;  // the round trip to an imagined hub; between two sites it is the sum
  double mbit_s = 0;             // the bandwidth of the site's links to other sites
  SiteConfig config;
  PolicyRules rules{};
  std::shared_ptr<const Policy> policy;
  std::shared_ptr<const Policy> lending_policy{};  // replaces `policy` in replays with reclaimable jobs

  double rtt_to_middle_ms() const { return rtt_ms.value_or(2); }
};

using Matrix = std::vector<std::vector<double>>;  // indexed as [from site][to site]
using Speeds = std::map<std::string, double>;     // relative speed by model name; other models have 1

struct Trace {
  std::vector<TraceJob> jobs;
  std::vector<TraceSite> sites;
  Matrix rtt_ms, mbit_s;
  Speeds speeds;
  double first_s = 0;  // the first submission in Unix time, which policies with hours need; submit_s counts from it
  Notes notes;
  std::shared_ptr<const Policy> central_lending{};

  bool lends() const { return central_lending != nullptr; }
  // Whether any site may charge money or estimate energy.
  bool has_accounts() const;
  bool has_wishes() const;
  bool has_files() const;
};

// The site's index, or sites.size() if none matches. Case and punctuation count only if sites differ by nothing else.
std::size_t site_called(const std::vector<TraceSite>& sites, const std::string& name);

// Skips job steps, and jobs that never ran.
std::vector<TraceJob> read_jobs(const TextFile& file, Notes& notes);
// Adds the file's pools and the speeds of their models to the trace. Pools that name no site go to `site`.
void read_sites(const TextFile& file, const std::string& site, Trace& trace);
// Like read_sites(), for a scenario.toml. Returns the path of the scenario that the file extends, or "".
std::string read_scenario(const TextFile& file, Trace& trace);
// Rows and columns are either in the order of `sites`, or labelled with the sites' names.
Matrix read_matrix(const TextFile& file, const std::vector<TraceSite>& sites, double most);

}  // namespace hansa::replay
