// Who may use a partition, by what scontrol and sacctmgr say.
//
// `sbatch --test-only` can't tell: by default Slurm takes a job of the wrong account or QOS, and lets it wait for ever.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "src/backends/slurm/preemption.hpp"

namespace hansa::slurm {

// The last value of an option, in lower case. It may be written "--qos=low", "--qos low", "-qlow" or "-q low".
std::string option_among(const std::vector<std::string>& words, const std::string& name,
                         const std::string& letter = {});

// If `allowed` is empty, every name is allowed that is not in `denied`.
struct NameRule {
  std::set<std::string> allowed, denied;

  bool empty() const { return allowed.empty() && denied.empty(); }
  bool operator==(const NameRule&) const = default;
};

struct PartitionRules {
  NameRule groups, accounts, qos;
  bool root_only = false;
  bool needs_reservation = false;

  bool operator==(const PartitionRules&) const = default;
};

struct Association {
  std::string user, account;
  std::string partition;  // empty: all partitions
  bool is_default = false;
  std::string qos = {};  // the default for jobs that name no QOS; empty: not known
};

struct Applicant {
  std::string user;
  std::set<std::string> groups = {};
  std::vector<std::string> options = {};  // the options of sbatch
  bool submits_itself = true;             // false: root submits, so Slurm does not check the user
  bool chooses_account = false;           // the user may choose the account and QOS of each job
};

struct AccessRules {
  std::map<std::string, PartitionRules> partitions;
  std::vector<Association> associations;
  std::map<std::string, std::string> parents;  // the parent of each account
  std::map<std::string, std::set<std::string>> users_of_reservations;
  std::string cluster;
  int year = 0;  // the first part of Slurm's version: 23 for 23.02
  bool needs_association = false;
  bool rewrites_jobs = false;  // a plugin may change the account and the QOS
  std::optional<Preemption> preemption;

  void read_partitions(std::string_view text);     // scontrol --oneliner show partition
  void read_configuration(std::string_view text);  // scontrol show config
  void read_associations(std::string_view text);   // scontrol --oneliner show assoc_mgr
  void read_reservations(std::string_view text);   // scontrol --oneliner show reservation
  void read_default_qos(std::string_view text);    // sacctmgr: user|account|partition|defaultqos|qos

  bool restricts(NameRule PartitionRules::*rule) const;
  // Whether Slurm's accounting lets the user submit at all.
  bool knows(const std::string& user) const;
  // Whether the options name a reservation that was made for root, and not for the user.
  bool reserves_for_root(const std::string& user, const std::vector<std::string>& options) const;
  // The key of slurm.conf that keeps the job out of the partition; empty if none does.
  std::string rule_against(const Applicant& job, const std::string& partition) const;
};

}  // namespace hansa::slurm
