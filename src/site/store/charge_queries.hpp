// The journal's charges as SQL queries. Usage reads only the sums by month, so its time does not grow with the charges.
#pragma once

#include "hansa/ports/charge_reader.hpp"
#include "src/site/store/payload_readers.hpp"

namespace hansa {

class ChargeQueries final : public ChargeReader {
 public:
  // `readers` must outlive this object.
  explicit ChargeQueries(PayloadReaders& readers) : readers_(readers) {}

  std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const override;
  std::vector<ChargeRow> of_job(const JobName& job) const override;
  ChargePage find(const ChargeQuery& query) const override;
  std::vector<UsageSum> usage(const ChargeFilter& filter, const UsageGroups& groups) const override;

 private:
  ChargePage find_of_origin(const ChargeQuery& query, const SiteName& origin) const;

  PayloadReaders& readers_;
};

}  // namespace hansa
