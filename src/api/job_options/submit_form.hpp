// What a submission asks, gathered from the script's lines and the command line, in the user's own terms.
//
// Later sources win: #SBATCH lines, then SBATCH_ variables, then #HANSA lines, then the command line. Nothing is worked
// out before all have spoken: eight accelerators over two nodes may come from three places.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "hansa/types/passed_options.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/api/job_options/formats.hpp"

namespace hansa::client {

// How the command itself is to behave.
struct SubmitManner {
  bool parsable = false;
  bool wait = false;
  bool test_only = false;
  bool json = false;
  bool quiet = false;
  bool numbers = false;     // say a job's number rather than its name, as Slurm's commands do
  bool ignore_pbs = false;  // and #BSUB
  std::string wrap;
  std::string idempotency_key;
};

// What --variant says of one model.
struct VariantForm {
  std::string model;
  std::string image = {};
  std::string script = {};  // a file
  std::map<std::string, std::string> environment = {};
};

// A mount as its user named it.
struct MountForm {
  std::string source = {};   // absolute
  std::string path = {};     // absolute; the source, unless another was named
  std::string dataset = {};  // NAME or NAME@VERSION, in place of a source; its path may be empty
  bool writable = false;
  bool has_consent = false;  // to leave this site: it was named on the command line
  bool is_of_pyxis = false;
  bool is_of_folder = false;  // its consent is that of the job's folder, so the folder's .hansaignore holds

  bool operator==(const MountForm&) const = default;
};

struct SubmitForm {
  std::string name;
  bool is_named = false;  // by --job-name, whose value counts even when it is empty
  std::optional<std::uint32_t> nodes;
  std::optional<std::uint32_t> nodes_max;
  bool fewest_nodes = false;  // of a range, also where more are free
  std::optional<std::uint32_t> tasks;
  std::optional<std::uint32_t> tasks_per_node;
  std::optional<std::uint32_t> tasks_per_gpu;
  std::optional<std::uint32_t> cpus_per_task;
  std::optional<std::uint32_t> cpus_per_gpu;
  std::optional<std::uint32_t> cpus_min;  // of a node
  std::optional<std::uint32_t> sockets_per_node;
  std::optional<std::uint32_t> cores_per_socket;
  std::optional<std::uint32_t> threads_per_core;
  std::optional<std::uint32_t> gpus;  // of the job
  std::optional<std::uint32_t> gpus_per_node;
  std::optional<std::uint32_t> gpus_per_socket;
  std::optional<std::uint32_t> gpus_per_task;
  std::optional<std::uint64_t> memory_bytes;  // a node; of these three the last one given counts
  std::optional<std::uint64_t> memory_bytes_per_cpu;
  std::optional<std::uint64_t> memory_bytes_per_gpu;
  std::optional<std::uint64_t> gpu_memory_bytes;  // of each accelerator
  bool whole_memory = false;                      // all that each node has
  std::optional<double> pflops;
  std::vector<std::string> models;
  std::vector<VariantForm> variants;
  std::optional<std::vector<std::string>> architectures;  // empty: any; not given: those of the job's programs
  std::vector<std::string> labels;
  std::vector<std::string> features;  // further labels, of --constraint
  std::vector<std::string> pools;     // preferred ones: Slurm's partitions
  bool home_pools_only = false;       // at this site they are needed
  bool exclusive = false;
  bool overcommit = false;  // the tasks of a node share the cores of one
  std::optional<std::uint64_t> time_s;

  std::string travel;         // always, never or auto; empty: not said
  std::string unagreed_path;  // of an image that lacks its user's consent, and keeps the job at home
  std::string prefer;
  std::map<std::string, double> speeds;  // by model
  std::int64_t deadline_s = 0;           // since 1970; 0: none
  bool cancel_at_deadline = false;       // Slurm's meaning
  std::string max_cost;
  std::string region;
  std::optional<double> within_s;
  std::vector<std::string> sites;
  std::vector<std::string> excluded;
  std::vector<std::string> datasets;           // "imagenet", "imagenet:require"
  std::string image;                           // as it was typed
  std::set<std::string> images_of_files;       // that a script or hansa.toml names, and the command line does not
  std::string container_mounts;                // of Pyxis, with commas between them
  std::size_t container_mounts_of_script = 0;  // so many bytes of them are not from the command line
  bool mounts_home = false;                    // --container-mount-home
  std::vector<MountForm> mounts;               // of two at one path the later counts
  std::string on_partition;
  std::optional<std::uint64_t> lease_s;
  bool requeue = false;
  bool forbids_requeue = false;  // by --no-requeue, which also rules out a second run after a missed file
  std::optional<std::uint64_t> least_notice_s;  // of a reclaimable job
  std::optional<std::uint32_t> retries;
  std::string checkpoint;
  std::map<std::string, std::string> output_datasets;  // folders, by the name of their data set
  std::string workspace;
  std::string workspace_copy;
  std::string service;
  std::optional<std::uint32_t> replicas;
  std::string health_path;
  std::optional<std::uint64_t> start_timeout_s;
  bool is_sticky = false;
  std::vector<std::string> allowed_origins;

  std::string array;
  std::vector<DependencyWord> dependencies;
  std::uint64_t begin_after_s = 0;  // from now on
  bool held = false;
  bool as_guest = false;

  bool in_folder = false;  // the current one, as with sbatch
  bool is_remote = false;  // the site can't read the user's files, so this command sends folder and mounts
  std::vector<std::string> inputs;
  std::string workdir;
  std::string links;    // follow, keep or skip; empty: follow
  bool strict = false;  // refuse instead of following a link or leaving a file out
  std::string chdir;
  std::vector<std::string> outputs;
  std::string stdout_path;
  std::string stderr_path;
  std::string export_words = "ALL";
  PassedOptions passed_through;                 // what only some hosts need to know
  std::map<std::string, std::string> as_typed;  // options that sbatch repeats to the job in its variables
  std::set<std::string> slurm_only;             // of those passed through, the options that only hosts with Slurm apply
  std::vector<std::string> left_out;            // options that no host applies: "--nice"
  SubmitManner manner;

  // Every option as the command line and the SBATCH_ variables alone set it. Null if no script was read for options.
  std::shared_ptr<const SubmitForm> typed;

  const SubmitForm& only_typed() const { return typed ? *typed : *this; }
  bool names_files() const { return !inputs.empty() || !workdir.empty() || !outputs.empty() || !checkpoint.empty(); }
};

// Of the command line and of #HANSA lines.
std::span<const Option> submit_options();
Status apply_submit_option(const std::string& name, const std::string& value, SubmitForm& form);

// Which options only some hosts apply, and which none does: one line, or empty.
std::string describe_limited_options(const SubmitForm& form);

// Of the command line and #HANSA: of the three ways to ask for accelerators the last one counts.
Status set_gpus(const std::string& value, std::optional<std::uint32_t> SubmitForm::*which, SubmitForm& form);
Status set_memory(const std::string& value, std::optional<std::uint64_t> SubmitForm::*which, SubmitForm& form);
// An empty list of tasks is a mistake, of a script's own variable mostly, and no single job.
Status set_array(const std::string& value, SubmitForm& form);
// Refuses an empty name, as of a script's variable that is not set.
Status set_stream(const std::string& value, std::string SubmitForm::*which, SubmitForm& form);

// Those of the last --nodelist, each once. None for a list that can't be read: that is left to the host's Slurm.
std::vector<std::string> listed_nodes(const SubmitForm& form);

// What each of the job's nodes must have.
struct NodeShape {
  std::uint32_t nodes = 1;
  std::uint32_t cores = 1;
  std::uint32_t accelerators = 0;
  std::uint64_t memory_bytes = 0;
  std::uint32_t tasks = 1;  // of the whole job
  Spread spread;            // over more nodes, where one is too small
};
Result<NodeShape> shape_of(const SubmitForm& form);

// What --export makes of this process's environment.
std::map<std::string, std::string> exported(const std::string& words, const char* const* environment);
// What --export names, without values: "ALL,XDG_CACHE_HOME". A host away from home fits the rest of the environment to
// itself (src/backends/shared/environment/host_environment.hpp).
std::string export_marker(const std::string& words);
// Variables that ALL leaves behind because they are not UTF-8.
std::vector<std::string> names_not_exported(const std::string& words, const char* const* environment);

}  // namespace hansa::client
