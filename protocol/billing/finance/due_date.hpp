// When a bill or a statement must be paid.
#pragma once

#include <algorithm>

#include "hansa/types/charges.hpp"

namespace hansa::billing {

// A day in the issuer's time zone. The arguments are clamped, because another site may have written them.
class DueDate {
 public:
  DueDate(WallTime issued, std::uint32_t days, std::int32_t utc_offset_minutes)
      : offset_ms_(std::int64_t{60'000} * std::clamp(utc_offset_minutes, -1440, 1440)) {
    const auto local_ms = std::clamp(issued.unix_ms, day_ms, 1'000'000 * day_ms) + offset_ms_;
    if (days > 0) day_ = local_ms / day_ms + std::min(days, 3660u);
  }
  explicit DueDate(const BillText& bill) : DueDate(bill.closed, bill.payment.days, bill.utc_offset_minutes) {}

  // "2026-04-30"; empty where there is none
  std::string text() const { return day_ == 0 ? "" : format_utc_seconds({day_ * day_ms}).substr(0, 10); }
  WallTime end() const { return {(day_ + 1) * day_ms - offset_ms_}; }
  bool has_passed(WallTime now) const { return day_ != 0 && now >= end(); }

 private:
  static constexpr std::int64_t day_ms = 86'400'000;

  std::int64_t offset_ms_;
  std::int64_t day_ = 0;
};

}  // namespace hansa::billing
