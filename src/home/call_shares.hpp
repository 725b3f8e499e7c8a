// CallShares: how many calls of running jobs may be open between this site and each other one.
//
// Each site is counted apart, since it can name any users. Calls that wait are counted apart from the others, since an
// origin does not learn that a job has abandoned one: they must not stop that user's squeue either.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "hansa/types/ids.hpp"
#include "src/os/shares.hpp"

namespace hansa {

// One thread at a time.
class CallShares {
 public:
  // Null when the user's share is used up.
  Share take(const SiteName& site, const std::string& user, std::string_view http_request) {
    constexpr std::uint64_t calls_max = 1'024;
    const bool waits = http_request.substr(0, http_request.find('\r')).find("wait=") != std::string_view::npos;
    return shares_.try_emplace({site, waits}, shared_by_users(calls_max)).first->second.take({user});
  }

 private:
  std::map<std::pair<SiteName, bool>, Shares> shares_;
};

}  // namespace hansa
