#include "src/scheduling/planner/run_times.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

constexpr int runs_believed = 3;
constexpr double fading = 0.9;
// Estimates are raised by this factor: one that is a little long does less harm than one that is a little short.
constexpr double caution = 1.05;
// The least part of its limit that a run is expected to use. Else many tiny runs would put a long one at the front.
constexpr double part_min = 0.05;

}  // namespace

std::string RunTimes::kind_of(const JobRequest& request) {
  auto name = cut_to_bytes(request.name, 64);
  std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
  return person_of(request) + '\n' + name;
}

void RunTimes::learn(const JobRequest& request, Duration elapsed) {
  if (request.resources.time_limit <= Duration{0}) return;
  if (uses_.size() >= kinds_max)
    std::erase_if(uses_, [&](const auto& use) { return use.second.last_run + kinds_max / 4 < runs_; });
  ++runs_;
  for (const auto& key : {kind_of(request), person_of(request)}) {
    auto& use = uses_[key];
    use.runs = std::min(use.runs + 1, runs_believed);
    use.elapsed_s = fading * use.elapsed_s + seconds(elapsed);
    use.limits_s = fading * use.limits_s + seconds(request.resources.time_limit);
    use.last_run = runs_;
    has_learned_ = has_learned_ || use.runs >= runs_believed;
  }
}

Duration RunTimes::expected(const JobRequest& request) const {
  const auto limit = std::clamp(request.resources.time_limit, Duration{1}, forever);
  for (const auto& key : {kind_of(request), person_of(request)}) {
    const auto use = uses_.find(key);
    if (use == uses_.end() || use->second.runs < runs_believed) continue;
    const auto part = std::max(caution * use->second.elapsed_s / use->second.limits_s, part_min);
    return part >= 1 ? limit : std::chrono::ceil<Duration>(limit * part);
  }
  return limit;
}

}  // namespace hansa
