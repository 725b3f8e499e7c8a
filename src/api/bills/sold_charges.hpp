// The charges as organisations see them: at the platform's selling prices.
#pragma once

#include "hansa/ports/charge_reader.hpp"

namespace hansa::billing {

class SoldCharges final : public ChargeReader {
 public:
  // `booked` must outlive this object.
  explicit SoldCharges(const ChargeReader& booked) : booked_(booked) {}

  std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const override;
  std::vector<ChargeRow> of_job(const JobName& job) const override;
  ChargePage find(const ChargeQuery& query) const override;
  std::vector<UsageSum> usage(const ChargeFilter& filter, const UsageGroups& groups) const override;

 private:
  const ChargeReader& booked_;
};

}  // namespace hansa::billing
