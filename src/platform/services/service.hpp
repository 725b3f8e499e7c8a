// What the supervisor knows of a service. All of it comes from the journal or from health checks, so none is stored.
#pragma once

#include "src/platform/services/answers.hpp"
#include "src/platform/services/failure_mail.hpp"
#include "src/platform/services/health.hpp"
#include "src/platform/services/room_for_update.hpp"
#include "src/platform/services/traffic.hpp"

namespace hansa::serving {

struct Replica {
  JobView job;
  Instant first_seen{};            // when the current run of its job was first listed
  std::optional<Instant> started;  // when this daemon first saw it run
  std::optional<Instant> first_ready;
  std::optional<Instant> last_unheard;  // when its host was last silent
  Instant ends = end_of_time;           // when its time limit is reached
  Health health;
  bool is_leaving = false;         // it needs a successor
  std::optional<Instant> retired;  // the time from which it gets no more requests
  Instant next_cancel{};
  bool has_lasted = false;  // it was ready for long enough to count as a good start
  std::uint64_t last_turn = 0;
  Share place = std::make_shared<char>();  // each open request holds a copy, so use_count() counts them

  JobName name() const { return {job.origin, job.id.number, job.id.task}; }
  std::uint64_t open_requests() const { return static_cast<std::uint64_t>(place.use_count() - 1); }
  bool has_notice() const;
  bool lacks_money() const { return job.reason.code == ReasonCode::budget; }
  // Its host is silent, or has only just returned. The replica may be sound, so it is given time to show that.
  bool is_unheard(Instant now) const { return !health.is_ready() && last_unheard > now - std::chrono::seconds(30); }
  bool stays_ready() const { return takes_requests() && !is_leaving; }
  bool takes_requests() const { return health.is_ready() && !retired && job.state != "COMPLETING"; }
};

struct Version {
  RunIndex::ServiceArray array;
  bool may_work = false;         // as in PlannedVersion
  bool predates_daemon = false;  // it had running replicas when this daemon started
  std::optional<Instant> first_ready;
  bool is_worse = false;  // it fails requests that an older version does not fail
  bool is_told_as_worse = false;
  bool is_unproven = false;  // it is an update of a service in use, and has yet to answer a request
  std::map<JobId, Replica> replicas;
  std::optional<std::int32_t> next_task;

  Awaited<ApiAnswer> list;
  std::optional<JobView> view;  // the array as the latest list showed it
  Awaited<ApiAnswer> quote;     // the offers for the next replica
  Awaited<ApiAnswer> start;
  bool is_list_outdated = true;  // the array was changed after the latest list was asked for

  unsigned failures = 0;  // in a row
  std::string last_failure;
  Reason last_cause;
  bool is_failure_told = false;           // its user has a mail on these failures
  std::map<SiteName, Instant> failed_at;  // when a replica last failed at each site
  Instant next_start{};

  bool is_relied_on() const { return failures == 0 && !is_worse && !is_unproven; }
};

struct Service {
  std::map<std::uint64_t, Version> versions;  // by the number of the array; never empty
  Traffic traffic;
  Answers answers;
  RoomForUpdate room;
  std::map<std::string, JobId> replica_of_key;  // of a sticky service
  std::optional<FailureMail> failure_mail;
  std::optional<double> days_left;  // for how many more days its budget can pay
  bool is_warned_of_money = false;
  bool is_suspended = false;          // its organisation is suspended
  std::optional<Instant> last_ready;  // when a replica was last ready; cleared once an outage is mailed

  const Version& newest() const { return versions.rbegin()->second; }
  const JobRequest& request() const { return *newest().array.request; }
  Replica* find(const JobId& replica);
  std::size_t count(bool (Replica::*is)() const) const;
};

using ServiceMap = std::map<ServiceName, Service>;

}  // namespace hansa::serving
