#include "src/simulator/replay/trace.hpp"

#include <algorithm>

namespace hansa::replay {

std::optional<Wish> wish_called(std::string_view word) {
  for (std::size_t i = 0; i < std::size(wish_words); ++i) {
    if (plain_word(word) == plain_word(wish_words[i])) return static_cast<Wish>(i);
  }
  return std::nullopt;
}

std::size_t site_called(const std::vector<TraceSite>& sites, const std::string& name) {
  auto found = std::ranges::find(sites, name, &TraceSite::name);
  if (found != sites.end() || name.empty()) return found - sites.begin();
  const auto is_like = [word = plain_word(name)](const TraceSite& site) { return plain_word(site.name) == word; };
  if (std::ranges::count_if(sites, is_like) == 1) found = std::ranges::find_if(sites, is_like);
  return found - sites.begin();
}

bool Trace::has_accounts() const {
  return std::any_of(sites.begin(), sites.end(), [](const TraceSite& site) {
    return site.policy || std::any_of(site.pools.begin(), site.pools.end(), [](const Pool& pool) {
             return pool.price_per_unit_hour > 0 || pool.watts_per_unit > 0;
           });
  });
}

bool Trace::has_wishes() const {
  return std::any_of(jobs.begin(), jobs.end(), [](const TraceJob& job) { return job.wish || job.max_cost > 0; });
}

bool Trace::has_files() const {
  return std::any_of(jobs.begin(), jobs.end(), [](const TraceJob& job) {
    return job.input_gb + job.output_gb + job.image.gb + job.dataset.gb > 0;
  });
}

}  // namespace hansa::replay
