// Reads the daemon's list of jobs page by page, so that neither side holds a long list at once.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/job_selector.hpp"
#include "hansa/types/result.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

inline constexpr std::size_t page_size_max = 10'000;

struct JobPage {
  nlohmann::json jobs = nlohmann::json::array();
  std::size_t total = 0;  // only in an order other than by number
};

// The selector as a query: "&user=ann&state=PENDING".
std::string selector_query(const JobSelector& selector);

// Asks for "number", "task" and `fields`, as in "id,request.nodes", or for "all". The daemon leaves out named fields
// that are empty. An older daemon sends all fields and ignores most criteria; Daemon::selects_jobs then becomes false.
Result<JobPage> read_job_page(Daemon& daemon, const std::string& query, const std::string& fields);

// Whether the daemon knows the whole selector. It is asked only if no page has shown that yet.
Result<bool> selects_jobs(Daemon& daemon);

struct PageWalk {
  JobSelector selector;
  std::string fields = "all";
  std::size_t page_size = page_size_max;
  std::string further_query = {};
};

// Passes the pages of this site's own jobs to `take`, and then those of the guests, until `take` returns false.
Status walk_pages(Daemon& daemon, const PageWalk& walk, const std::function<bool(nlohmann::json& jobs)>& take);

}  // namespace hansa::client
