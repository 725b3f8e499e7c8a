// Supervisor: keeps each service at its number of replicas, by the rules of plan.hpp. It is the state of one actor.
//
// It polls the service's arrays twice a second, and starts and cancels tasks with the rights of their submitter. After
// a restart it resumes from the journal, and cancels nothing until its health checks have had time to run.
#pragma once

#include "src/platform/services/entrance.hpp"
#include "src/platform/services/plan.hpp"

namespace hansa::serving {

class Supervisor final : public AdapterState {
 public:
  Supervisor(const Surroundings& around, Entrance::Post post);

  bool tick() override;
  // Reads the services' arrays from the job index, to find those that are new, changed or gone.
  void look_at_arrays();

  const ServiceMap& services() const { return services_; }
  Entrance& entrance() { return entrance_; }

 private:
  void forget_versions_except(const std::set<JobId>& arrays);
  void end_stray_replicas(Instant now);
  void follow_tasks(Now now, Service& service, Version& version, bool asks);
  void add_new_replicas(const JobView& array, Version& version) const;
  void take_list(Now now, Service& service, Version& version, const std::vector<JobView>& jobs);
  void check_replicas(Instant now, Service& service, Version& version);
  void check_replica(Instant now, Service& service, Version& version, Replica& replica);
  void note_failure(Instant now, Service& service, Version& version, const Replica& replica, const Reason& cause) const;
  void follow_plan(Instant now, Service& service);
  void start_replica(Instant now, Version& version);
  void end_retired(Instant now, const Version& version, Replica& replica) const;
  void cancel(const Version& version, const JobName& job) const;
  JobName name_of(const Version& version) const { return {around_.site, version.array.id.number}; }

  // supervisor_mails.cpp
  void tell_if_down(Instant now, Service& service) const;
  void tell_of_bad_update(Service& service) const;
  void tell_of_operators_stops();
  void follow_budgets(Instant now);

  const Surroundings& around_;
  ServiceMap services_;
  Entrance entrance_;
  bool has_looked_ = false;
  Instant next_look_{};
  bool has_stray_replicas_ = false;
  Instant next_stray_cancel_{};
  std::vector<Awaited<ApiAnswer>> stopped_;  // the last replica of each service that has just ended
  Awaited<ApiAnswer> budgets_;
  Instant next_budgets_{};
};

}  // namespace hansa::serving
