// UsageMeter: what an account has used, with older use fading, and how much of that is chance.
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
  // Another site has counted more.
  void raise(Instant now, const ShareFigures& told);

  const UsageSums& at(Instant now) const;
  ShareFigures figures(Instant now, double weight) const;

 private:
  // Reading brings both up to date, so that many comparisons at one instant cost one exponential.
  mutable UsageSums sums_;
  mutable Instant as_of_{};
  double cores_ = 0;
  std::uint32_t running_ = 0;
  double spread_told_ = 0;
};

// What a run counts for each second: its cores, and at least eight for each accelerator.
double cores_counted(std::size_t nodes, const NodeResources& per_node);

// For their weights, and by more than twice what chance explains.
bool has_clearly_used_less(const ShareFigures& first, const ShareFigures& second);

}  // namespace hansa
