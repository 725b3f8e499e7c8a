// Which words run a Slurm command, here or over ssh, and what a run becomes as sbatch's options.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/slurm/command_runner.hpp"
#include "src/backends/slurm/slurm_settings.hpp"
#include "src/base/text/shell_quoted.hpp"
#include "src/node/shim/exec_as.hpp"

namespace hansa {

// A pool of ours, as Slurm knows it.
struct SlurmPool {
  std::string pool;
  std::string partition;
  std::string gres;                            // "gpu:a100"; empty: no accelerators
  std::vector<std::string> nodes;              // in the order of the pool's node numbers
  bool mixed = false;                          // the partition has nodes of other kinds too
  std::set<std::string> features = {};         // of its nodes, all or some
  std::vector<std::string> derived_from = {};  // as in Pool
};

// A user who runs sbatch in the daemon's place.
struct Submitter {
  ExecUser user;
  bool is_person = false;  // one of the cluster's own users: their own account and QOS count, not the site's
};

class SlurmCommands {
 public:
  SlurmCommands(SlurmSettings settings, std::string state_folder, SiteName site);

  Command jobs(bool with_exclusive = false) const;
  // Nothing stands for the account that runs the command.
  Command jobs_of(std::optional<uid_t> user) const;
  Command squeue_version() const;
  Command excluded_nodes() const;
  Command nodes(bool with_hidden = true) const;
  // With one line for all nodes that look alike, and in no fixed order.
  Command node_groups() const;
  Command node_details() const;
  Command reservations() const;
  Command partitions(const std::optional<ExecUser>& by = {}) const;
  // `users`: "ana,nobody".
  Command associations(const std::string& users) const;
  Command default_qos(const std::string& cluster, const std::string& users) const;
  Command preemption_of_qos() const;
  Command flags_of_qos() const;
  Command accounted(const std::vector<std::uint64_t>& ids) const;
  // `script_folder`: the run's control folder.
  Command submit(const StartRun& run, const SlurmPool& pool, const PassedOptions& passed, const std::string& shim,
                 const std::string& script_folder, const std::optional<Submitter>& by = {}) const;
  // When would that many nodes with that much of each start?
  Command when(const SlurmPool& pool, const Shape& shape, const SiteName& origin, Duration time_limit) const;
  Command configuration() const;
  Command cancel(const std::vector<std::uint64_t>& ids) const;
  Command accounted_steps(std::uint64_t id) const;
  Command steps(std::uint64_t id) const;
  // To the job's steps, or as `script` to its wrapper.
  Command signal(std::uint64_t id, const RunSignal& signal) const;
  // Any program, where Slurm's commands run.
  Command command(std::vector<std::string> words) const;
  // The operator's options of sbatch.
  std::vector<std::string> policy(const SiteName& origin, bool for_person = false) const;

 private:
  Command run_by(const ExecUser& user, Command made) const;

  SlurmSettings settings_;
  std::string state_folder_;
  SiteName site_;
  std::vector<std::string> environment_;
};

// "hansa-<store>-<number>-<epoch>": a run's name in Slurm, by which it is found again.
std::string slurm_job_name(const RunKey& run);
std::optional<RunKey> run_of_slurm_job(std::string_view name);

}  // namespace hansa
