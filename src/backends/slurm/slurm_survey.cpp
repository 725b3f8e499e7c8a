// The pools follow Slurm's nodes and partitions, and the operator's [[pool]] tables.
#include "src/backends/slurm/known_cluster.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {

void SlurmSupervisor::declare_pools(const std::vector<Pool>& declared) {
  loop_.post([this, declared] {
    declared_ = declared;
    read_cluster_soon();
  });
}

// Rebuilds the pools if nodes or settings have changed. It asks sinfo anew, because the regular poll's answer includes
// hidden partitions and reserved cores.
void SlurmSupervisor::survey_if_changed() {
  const auto layout = layout_of(state_.nodes);
  ask_waived_limits();
  if (layout == pools_.layout && declared_ == pools_.declared && waived_ == pools_.waived) return;
  ask_in_round("sinfo", commands_.nodes(!declared_.empty()),
               [this, layout, declared = declared_](const std::string& listed) {
                 ++round_.open;
                 runner_.run(commands_.node_details(), [this, layout, declared, listed](const CommandResult& details) {
                   auto nodes = slurm::parse_nodes(listed);
                   slurm::subtract_specialized(details.out, nodes);  // a cluster may forbid the query
                   if (!details.timed_out) {
                     offer_pools(continued(see_pools(declared, nodes, own_, waived_), pools_));
                     pools_.layout = layout;
                   }
                   if (--round_.open == 0) polled();
                 });
               });
}

// The round does not wait for this query, because Slurm's database may be slow. A cluster without one has no QOS.
void SlurmSupervisor::ask_waived_limits() {
  constexpr int polls_apart = 30;
  if (now() < waived_due_ || std::ranges::none_of(state_.nodes, &slurm::Node::has_job_limits)) return;
  waived_due_ = now() + polls_apart * own_.poll_max;
  runner_.run(commands_.flags_of_qos(), [this](const CommandResult& result) {
    if (result.ok()) waived_ = slurm::parse_waived_limits(result.out);
    if (waived_ != pools_.waived) read_cluster_soon();
  });
}

void SlurmSupervisor::offer_pools(SlurmPools pools) {
  const auto former = std::exchange(pools_, measured_cards_.added_to(std::move(pools), settings_));
  remember_pools(folders_.root(), pools_);
  if (former.pools == pools_.pools && former.labels == pools_.labels) return;
  auto labels = offer_ ? offer_->labels : abilities().labels;
  for (const auto& feature : former.labels) std::erase(labels, feature);
  labels.insert(labels.begin(), pools_.labels.begin(), pools_.labels.end());
  offer_ = LoadReported::Offer{.pools = pools_.pools, .labels = std::move(labels)};
  outlooks_.clear();
  reservations_due_ = {};  // makes the next round read the access rules of new partitions
  cluster_read_at_.reset();
}

}  // namespace hansa
