// RentalChoice: which rental of this site a job goes to, before any other place is considered.
//
// A rental is like a home site for its budget's jobs: they queue there, and stay on the market while they wait. A job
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
    Reason obstacle{};     // if set, the job waits for this reason
  };

  // The arguments that are passed by reference must outlive this object.
  RentalChoice(const Membership& membership, const Eligibility& eligibility, const Billing& billing)
      : membership_(membership), eligibility_(eligibility), billing_(billing) {}

  Choice choose(Now now, const JobId& id, const Shared<JobRequest>& request) const;
  bool is_in_rental(const JobRecord& job) const;

  // Notes that the job is asking a rental's host for a bid. If no award follows, choose() skips rentals for a while.
  void asked(Now now, const JobRecord& job);
  // Call it when a job has changed. `job` is null when it is gone.
  void follow(const JobId& id, const JobRecord* job);
  // The jobs for which choose() may now give a different answer.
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
      in_force_;  // the versions of the binding contracts, and whether each has begun
  std::optional<Instant> next_change_;
};

}  // namespace hansa
