// JobIndex: finds jobs by site and by idempotency key, so that no question walks the whole table.
#pragma once

#include <map>
#include <set>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class JobIndex {
 public:
  // Call this after each change of a record. The job itself remembers how it is listed.
  void update(OriginJob& job, const SiteName& self) {
    const auto& record = job.record;
    std::vector<SiteName> sites;
    if (const auto* host = host_of(record.state); host != nullptr && *host != self) sites.push_back(*host);
    for (const auto& duty : record.duties) {
      if (duty.host != self) sites.push_back(duty.host);
    }
    if (sites == job.dealings->known_at) return;
    for (const auto& site : job.dealings->known_at) {
      const auto jobs = by_site_.find(site);
      if (jobs != by_site_.end() && jobs->second.erase(record.id) > 0 && jobs->second.empty()) by_site_.erase(jobs);
    }
    for (const auto& site : sites) by_site_[site].insert(record.id);
    job.dealings.edit().known_at = std::move(sites);
  }

  // The jobs that another site hosts, or for which it owes an answer. This is a copy, so the caller may change them.
  std::vector<JobId> known_at(const SiteName& site) const {
    if (!has_jobs_at(site)) return {};
    return {by_site_.at(site).begin(), by_site_.at(site).end()};
  }
  bool has_jobs_at(const SiteName& site) const { return by_site_.contains(site); }

  void add_key(const JobRecord& record) {
    if (!record.idempotency_key->empty()) by_key_.emplace(key_of(*record.request, *record.idempotency_key), record.id);
  }
  void remove_key(const JobRecord& record) {
    if (!record.idempotency_key->empty()) by_key_.erase(key_of(*record.request, *record.idempotency_key));
  }
  // The job that the same user submitted under this key.
  std::optional<JobId> with_key(const JobRequest& request, const std::string& key) const {
    const auto found = key.empty() ? by_key_.end() : by_key_.find(key_of(request, key));
    return found == by_key_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  static std::string key_of(const JobRequest& request, const std::string& key) { return request.user + '\n' + key; }

  friend struct InsideView;
  std::map<std::string, JobId> by_key_;
  std::map<SiteName, std::set<JobId>> by_site_;
};

}  // namespace hansa
