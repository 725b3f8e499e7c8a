// Capacity that its owner may take back. Contract: docs/contributors/protocol/lending.md.
#pragma once

#include <cstdint>

#include "hansa/types/fields.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// The upper limit for Loan::notice and Loan::least_run.
inline constexpr Duration loan_time_max = std::chrono::days(30);

// The terms on which a host may end a run. A run without them is firm.
struct Loan {
  bool by_time = false;  // a run that the host ends pays up to its notice, not up to its last checkpoint
  Duration notice{0};
  Duration least_run{0};  // no notice comes before this time; a run that the host ends sooner is free

  bool exists() const { return by_time; }

  HANSA_FIELDS(by_time, notice, least_run)
  bool operator==(const Loan&) const = default;
};

// What a job asks for with --reclaimable.
struct LoanWish {
  static constexpr std::uint32_t runs_in_vain_max = 3;

  bool wished = false;
  Duration least_notice{0};
  std::uint32_t runs_in_vain = 0;  // runs in a row that were preempted without a new checkpoint or file

  bool holds() const { return wished && runs_in_vain < runs_in_vain_max; }
  bool takes(const Loan& loan) const { return holds() && loan.notice >= least_notice; }

  HANSA_FIELDS(wished, least_notice, runs_in_vain)
  bool operator==(const LoanWish&) const = default;
};

// What a [[lend]] rule offers.
struct LendTerms {
  Loan loan{.by_time = true, .notice = std::chrono::minutes(2), .least_run = std::chrono::minutes(30)};
  double price_factor = 1;
  Duration yields_to{0};  // firm guests with at most this time limit may preempt lent runs too

  bool operator==(const LendTerms&) const = default;
};

// The lent units of a pool that could be taken back now for another site's short job which is not itself reclaimable.
struct LentUnits {
  std::uint64_t units = 0;
  std::uint32_t notice_s = 0;
  std::uint32_t yields_to_s = 0;

  HANSA_FIELDS(units, notice_s, yields_to_s)
  bool operator==(const LentUnits&) const = default;
};

}  // namespace hansa
