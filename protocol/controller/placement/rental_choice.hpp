// RentalChoice: which rental of this site a job goes to, before any other place is considered.
//
// A rental serves its budget's jobs as a home does: they queue there, and stay on the market while they wait. A job
// that names a rental goes nowhere else while that could run it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

struct Billing;

class RentalChoice {
 public:
  struct Choice {
    std::string rental{};  // empty: the job is placed like any other
    Reason obstacle{};     // or it waits for this reason
  };

  // All that is referred to outlives it.
  RentalChoice(const Membership& membership, const Eligibility& eligibility, const Billing& billing)
      : membership_(membership), eligibility_(eligibility), billing_(billing) {}

  Choice choose(Now now, const JobId& id, const Shared<JobRequest>& request) const;
  bool is_in_rental(const JobRecord& job) const;

  // The job is on the market for a rental. If no award follows, it looks elsewhere for a while.
  void asked(Now now, const JobRecord& job);
  // Null when it is gone.
  void follow(const JobId& id, const JobRecord* job);
  // Jobs whose choice may be another now.
  std::vector<JobId> take_due(Now now);
  std::optional<Instant> deadline() const;

 private:
  enum class Stage : std::uint8_t { asking, passed_over, left };

  bool rentals_changed(Now now);
  double load_of(const std::string& rental) const;

  const Membership& membership_;
  const Eligibility& eligibility_;
  const Billing& billing_;
  std::map<JobId, Stage> stages_;
  Timers<JobId> timers_;
  std::vector<std::pair<ContentHash, bool>>
      in_force_;  // versions of contracts, and whether jobs go there by themselves
  std::optional<Instant> next_change_;
};

}  // namespace hansa
