// Recovery: which peers a restored site has still to hear before it knows what its budgets have left.
#pragma once

#include <vector>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class Recovery {
 public:
  explicit Recovery(const Context& site) : site_(site) {}
  void restore(const Documents& documents);

  // Stops waiting for this peer: it has sent all that it has, or an operator has forgotten it.
  void heard(const SiteName& peer, Effects& out);
  // Returns true exactly once, when the last awaited peer has been heard.
  bool completes(Effects& out);

  bool is_complete() const { return record_.complete; }
  bool awaits(const SiteName& peer) const;
  std::vector<SiteName> awaited() const;

 private:
  const Context& site_;
  RecoveryRecord record_{.complete = true};
  bool is_saved_ = true;
};

}  // namespace hansa::billing
