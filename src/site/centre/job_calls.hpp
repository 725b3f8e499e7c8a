// JobCalls: translates a running job's calls to its origin's API, and their answers.
//
// Behind a centre, a job knows its origin as "wujiang-3fa9c1" and its user by a pseudonym. The origin knows neither.
// Its answers also name its federation's other sites, which the job's host must not learn.
#pragma once

#include <string>
#include <string_view>

#include "src/site/centre/passage_index.hpp"

namespace hansa::centre {

class JobCalls {
 public:
  // `route` and `names` must outlive this object.
  JobCalls(const SiteName& centre, const PassageRoute& route, const PassageIndex::Names& names);

  // Both take and return a whole HTTP message.
  std::string request_for_origin(std::string_view request) const;
  std::string response_for_host(std::string_view request, std::string_view response) const;

 private:
  struct Answer;

  std::string text_for_host(std::string_view text) const;

  std::string centre_;
  const PassageRoute& route_;
  const PassageIndex::Names& names_;
  std::string at_origin_;  // the site in the job's name
  std::string at_host_;
};

// The first line of a request, which is all that response_for_host() reads of it.
std::string_view request_line_of(std::string_view request);

}  // namespace hansa::centre
