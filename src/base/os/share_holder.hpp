// ShareHolder: the key by which a site divides everything that its users share.
//
// A resource is divided among sites first, then among the parties of a site, and then among the people of a party. So
// a company gains nothing by having more members, and a site gains nothing by naming more companies.
#pragma once

#include <string>

#include "hansa/types/ids.hpp"

namespace hansa {

struct Caller;
struct JobRequest;

struct ShareHolder {
  std::string party{};   // an organisation, or a user who has none
  std::string person{};  // empty for a user without an organisation
  std::string site{};    // the origin of a guest, or the host that the work waits for; empty: neither
  bool is_operator = false;

  ShareHolder at(const SiteName& other) const { return {party, person, other.value, is_operator}; }
  bool operator==(const ShareHolder&) const = default;
};

// All platform users who have no approved organisation yet count as one party.
ShareHolder holder_of_user(const std::string& user);
ShareHolder holder_of(const Caller& caller);
ShareHolder holder_of(const JobRequest& request);

// Treats the local root as an operator, so that its file work may use the threads reserved for operators.
inline ShareHolder root_as_operator(ShareHolder holder) {
  holder.is_operator = holder.party == "root" && holder.site.empty();
  return holder;
}

}  // namespace hansa
