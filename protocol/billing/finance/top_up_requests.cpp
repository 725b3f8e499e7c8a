#include "protocol/billing/finance/top_up_requests.hpp"

#include <algorithm>

namespace hansa::billing {

constexpr Table<TopUpRequest> top_up_request_table{"billing/request/"};

void TopUpRequests::restore(const Documents& documents) {
  for (const auto& request : top_up_request_table.load(documents)) requests_[request.reference] = request;
}

void TopUpRequests::put(const TopUpRequest& request, Effects& out) {
  auto& kept = requests_[request.reference];
  if (!kept.is_settled) top_up_request_table.put(request.reference, kept = request, out);
}

const TopUpRequest* TopUpRequests::find(const std::string& reference) const {
  const auto found = requests_.find(reference);
  return found == requests_.end() ? nullptr : &found->second;
}

std::vector<TopUpRequest> TopUpRequests::open_of(const std::string& organisation) const {
  std::vector<TopUpRequest> open;
  for (const auto& [reference, request] : requests_) {
    if (!request.is_settled && (organisation.empty() || request.organisation == organisation)) open.push_back(request);
  }
  std::stable_sort(open.begin(), open.end(), [](const auto& a, const auto& b) { return a.at < b.at; });
  return open;
}

}  // namespace hansa::billing
