// JobCards: finds a run's cards on this node, and gives them to its job or to one of its tasks.
//
// A job with a mount namespace gets only its own cards. Runtimes count the cards that they find, so its variables then
// count from 0. A job without one has the machine's /dev, and variables that name its cards there.
#pragma once

#include <set>
#include <string>

#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

class JobCards {
 public:
  explicit JobCards(RunSpec& spec, bool is_task = false);

  // The run's cards, or none if it is uncertain which they are. A card that has disappeared is included, as lost.
  Cards known() const { return are_known_ ? own_ : Cards(); }
  // Completes the spec's view, drivers and variables. Empty, or why the job can't start here.
  Reason give();

 private:
  void choose_by_number();
  void follow_slurm();
  Reason why_closed() const;
  bool has_view() const;
  void hide_other_cards();
  void show_devices(const CdiEdits& access);
  void set_variables(bool counts_from_zero);
  Reason give_driver(const CdiEdits& access);

  RunSpec& spec_;
  const bool is_task_;
  const AcceleratorVendor* vendor_;
  std::set<std::uint32_t> numbers_;  // as the daemon or Slurm has counted
  Cards all_;                        // this vendor's cards on this node; empty for a pool with simulated cards
  Cards own_;
  bool are_known_ = false;
  bool is_constrained_ = false;  // Slurm's cgroup closes the other cards
};

}  // namespace hansa
