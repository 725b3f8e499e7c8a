// UsageMeter: an account's usage, which decays over time, and the statistical uncertainty of that usage.
//
// A run counts while it runs, so nothing is charged ahead and nothing has to be corrected.
#pragma once

#include "hansa/types/resources.hpp"
#include "hansa/types/shares.hpp"

namespace hansa {

class UsageMeter {
 public:
  UsageMeter() = default;
  UsageMeter(const UsageSums& sums, Instant as_of) : sums_(sums), as_of_(as_of) {}

  void start(Instant now, double cores);
  void stop(Instant now, double cores, Duration elapsed);
  // Raises the usage to what another site reports, if that is higher.
  void raise(Instant now, const ShareFigures& told);

  const UsageSums& at(Instant now) const;
  ShareFigures figures(Instant now, double weight) const;

 private:
  // Mutable: a read brings these two up to date, so that many comparisons at one instant cost only one exponential.
  mutable UsageSums sums_;
  mutable Instant as_of_{};
  double cores_ = 0;
  std::uint32_t running_ = 0;
  double spread_told_ = 0;
};

// Returns the usage that a run adds per second: its cores, but at least eight for each accelerator.
double cores_counted(std::size_t nodes, const NodeResources& per_node);

// Whether `first` has used less than `second`, relative to their weights, by more than two standard errors.
bool has_clearly_used_less(const ShareFigures& first, const ShareFigures& second);

}  // namespace hansa
