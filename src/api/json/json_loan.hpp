// The terms of a loan, as quotes, jobs and charges show them.
#pragma once

#include <nlohmann/json.hpp>

#include "hansa/types/lending/loan.hpp"

namespace hansa::gateway {

inline void add_loan(const Loan& loan, nlohmann::ordered_json& shown) {
  if (loan.exists())
    shown["reclaimable"] = {{"notice_s", seconds(loan.notice)}, {"least_run_s", seconds(loan.least_run)}};
}

}  // namespace hansa::gateway
