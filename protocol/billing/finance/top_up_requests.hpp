// TopUpRequests: the transfers that organisations have announced. Settled ones stay, so no reference is given twice.
#pragma once

#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class TopUpRequests {
 public:
  void restore(const Documents& documents);
  // Idempotent, and the order of calls does not matter: a settled request stays settled.
  void put(const TopUpRequest& request, Effects& out);

  const TopUpRequest* find(const std::string& reference) const;
  // The open requests of an organisation. The empty name stands for all organisations.
  std::vector<TopUpRequest> open_of(const std::string& organisation) const;

 private:
  std::map<std::string, TopUpRequest> requests_;  // by reference, which names the organisation
};

}  // namespace hansa::billing
