// Whether a cluster preempts jobs, and whether that keeps the terms on which the site lends.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/lending/loan.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::slurm {

// Slurm's preemption settings. The defaults are the safe assumption for a cluster that has not answered yet.
struct Preemption {
  bool is_on = true;
  bool suspends = false;
  bool is_by_qos = false;
  bool hides_jobs = false;  // PrivateData=jobs
  std::int64_t exempt_s = 0;

  bool operator==(const Preemption&) const = default;
};
Preemption parse_preemption(std::string_view configuration);

// What slurm.lend_arguments adds to sbatch for this pool.
std::vector<std::string> lend_options(const std::vector<std::string>& lend_arguments, const std::string& pool,
                                      const std::vector<std::string>& derived_from = {});
// Whether slurm.lend_arguments names this partition. Jobs that are not lent must stay out of such a partition.
bool is_for_lent_jobs(const std::vector<std::string>& lend_arguments, const std::string& partition);

struct LendingCluster {
  Preemption preemption;
  std::string partitions = {};  // scontrol --oneliner show partition
  std::string qos = {};         // sacctmgr: name|gracetime|preemptexempttime|preempt
  Duration poll_max{0};
};
// Warns where Slurm's settings break the loan's terms. `options` are sbatch's for a lent job of this pool.
// `leaves_it_to_slurm` says that slurm.lend_arguments has options for the pool, so that Slurm must preempt.
std::vector<Reason> lending_warnings(const LendingCluster& cluster, const std::string& pool, const Loan& loan,
                                     const std::vector<std::string>& options, bool leaves_it_to_slurm);

}  // namespace hansa::slurm
