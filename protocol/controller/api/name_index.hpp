// NameIndex: finds the jobs of a name without walking the history. Workflow tools poll their jobs by name.
//
// It is built at the first question, so a site where nobody asks by name pays nothing. It may name too many jobs: an
// entry stays after its job was renamed or forgotten, until such entries could be the majority.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class NameIndex {
 public:
  // Call this for each job that is new or has changed.
  void follow(const JobTable& jobs, const JobId& id) {
    if (entries_.size() > 2 * jobs.size()) entries_.clear();
    if (const auto* job = entries_.empty() ? nullptr : jobs.get(id)) add(*job);
  }

  // The numbers of all jobs with one of these names, and of all arrays with such a task.
  std::set<std::uint64_t> numbers_of(const JobTable& jobs, const std::vector<std::string>& names) {
    if (entries_.empty()) {
      for (const auto& [id, job] : jobs) add(job);
    }
    std::set<std::uint64_t> numbers;
    for (const auto& name : names) {
      const auto hash = std::hash<std::string>{}(name);
      for (auto at = entries_.lower_bound({hash, 0}); at != entries_.end() && at->first == hash; ++at)
        numbers.insert(at->second);
    }
    return numbers;
  }

 private:
  void add(const OriginJob& job) {
    entries_.insert({std::hash<std::string>{}(job.record.request->name), job.record.id.number});
  }

  std::set<std::pair<std::size_t, std::uint64_t>> entries_;  // the hash of a name, and a job's number
};

}  // namespace hansa
