#include "src/platform/services/supervisor.hpp"

#include "hansa/types/service.hpp"
#include "messages/lending.hpp"
#include "messages/services.hpp"

namespace hansa::serving {
namespace {

using namespace std::chrono_literals;

constexpr Duration good_start = 10min;  // a replica that ends sooner after it became ready has failed
constexpr Duration drain_time_max = 15min;
constexpr Duration wait_apart_max = 20min;  // how long a replica may queue in order to get a site of its own

Duration start_timeout_of(const JobRequest& request, std::chrono::seconds usual) {
  return std::chrono::seconds(request.home->options->start_timeout_s.value_or(usual.count()));
}

void update(Now now, const JobView& job, Replica& replica) {
  if (job.epoch != replica.job.epoch || replica.job.state.empty()) {
    replica.first_seen = now.instant;
    replica.started = replica.first_ready = replica.last_unheard = std::nullopt;
    replica.ends = end_of_time;
    replica.health = {};
    replica.is_leaving = false;
  }
  replica.job = job;
  if (job.state == "UNKNOWN") {
    replica.last_unheard = now.instant;
    replica.health.excuse(now.instant);
  }
  if (!job.started.known()) return;
  if (!replica.started) replica.started = now.instant;
  replica.ends = now.instant + job.time_limit - std::chrono::milliseconds(now.wall.unix_ms - job.started.unix_ms);
}

bool is_ending(const Replica& replica) {
  return replica.retired || replica.job.state == "COMPLETING";
}

void mark_leaving(Instant now, Version& version) {
  std::vector<Replica*> running;
  for (auto& [id, replica] : version.replicas) {
    if (replica.started && !is_ending(replica)) running.push_back(&replica);
  }
  std::ranges::sort(running, {}, [](const Replica* each) { return each->job.id; });
  std::vector<Instant> ends;
  for (const auto* replica : running) ends.push_back(replica->ends);
  const auto& request = *version.array.request;
  const auto renewals = renewal_times(ends, request.resources.time_limit, start_timeout_of(request, 0s));
  for (std::size_t i = 0; i < running.size(); ++i)
    running[i]->is_leaving = running[i]->is_leaving || now >= renewals[i] || running[i]->has_notice();
}

// Whether a replica must be replaced. State UNKNOWN gets a minute's grace: it also follows a restart of this daemon.
bool is_lost(Instant now, const Replica& replica) {
  return replica.health.is_failing(now) || (replica.is_unheard(now) && now > replica.first_seen + 1min);
}

PlannedVersion planned(Instant now, const Version& version) {
  PlannedVersion planned{version.array.replicas, version.may_work};
  planned.is_failing = !version.is_relied_on();
  planned.is_on_trial = planned.is_failing || now < version.first_ready.value_or(now) + good_start;
  for (const auto& [id, replica] : version.replicas) {
    if (is_ending(replica)) continue;
    planned.replicas.push_back({id, replica.health.is_ready(), replica.is_leaving || is_lost(now, replica),
                                replica.started.has_value(), replica.started && replica.is_unheard(now)});
  }
  return planned;
}

// An update of a service that is in use gets half a minute in which to answer a request, before old replicas go. One
// that ran beside an older version when this daemon started may have been found bad, so it must answer one however
// long that takes. Errors stop counting against an update two minutes after the last such request, unless it has
// served nothing yet, or one of its replicas was found broken.
void judge_update(Instant now, Service& service) {
  const auto& answers = service.answers;
  bool older_predates_daemon = false;
  for (auto& [number, version] : service.versions) {
    const bool is_update = number != service.versions.begin()->first;
    const bool needs_proof = (version.predates_daemon && older_predates_daemon) ||
                             (version.first_ready > now - 30s && answers.had_request_after(now - 1min));
    older_predates_daemon = older_predates_daemon || version.predates_daemon;
    version.is_worse =
        is_update && answers.is_worse_than_older(number, version.failures > 0 ? Instant::min() : now - 2min);
    version.is_unproven =
        is_update && ((needs_proof && !answers.has_served(number)) || answers.has_yet_to_serve(number, now - 2min));
    if (version.is_worse) version.first_ready = now - 30s;  // its trial begins anew
  }
  service.answers.forget_versions_before(service.versions.begin()->first);
}

// Why the replica must be given up; empty while it need not.
Reason fault_of(Instant now, const Service& service, const Replica& replica) {
  const auto timeout = start_timeout_of(*replica.job.request, 20min);
  if (replica.is_unheard(now)) return {};
  if (replica.health.is_dead(now)) return ReasonCode::replica_stopped_answering;
  if (!replica.health.was_ready() && replica.started < now - timeout)
    return {ReasonCode::replica_too_slow, {{"timeout_s", timeout}}};
  const bool is_broken = service.answers.is_broken(now, replica.job.id) && replica.open_requests() == 0 &&
                         service.count(&Replica::takes_requests) > 1;
  return is_broken ? Reason(ReasonCode::replica_answers_errors) : Reason();
}

// Counts replicas by site. A site where one failed within the hour counts as full, or it would get each replacement.
std::map<SiteName, unsigned> siblings_by_site(Instant now, const Version& version) {
  std::map<SiteName, unsigned> siblings;
  for (const auto& [site, failed] : version.failed_at) {
    if (now < failed + 1h) siblings[site] = replicas_max;
  }
  for (const auto& replica : planned(now, version).replicas) {
    const auto& host = version.replicas.at(replica.id).job.host;
    if (!replica.is_leaving && !host.empty()) ++siblings[host];
  }
  return siblings;
}

// Whether a new replica has no host yet. The next replica waits up to 5 s for that host to be known, to avoid it.
bool is_being_placed(Instant now, const Version& version) {
  return std::ranges::any_of(version.replicas, [now](const auto& each) {
    return each.second.job.host.empty() && now < each.second.first_seen + 5s;
  });
}

}  // namespace

bool Replica::has_notice() const {
  return job.reason.code == ReasonCode::leaves_after_notice;
}

Replica* Service::find(const JobId& replica) {
  const auto version = versions.find(replica.number);
  if (version == versions.end()) return nullptr;
  const auto found = version->second.replicas.find(replica);
  return found == version->second.replicas.end() ? nullptr : &found->second;
}

std::size_t Service::count(bool (Replica::*is)() const) const {
  std::size_t found = 0;
  for (const auto& [number, version] : versions) {
    for (const auto& [id, replica] : version.replicas) found += (replica.*is)() ? 1 : 0;
  }
  return found;
}

Supervisor::Supervisor(const Surroundings& around, Entrance::Post post)
    : around_(around), entrance_(around, services_, std::move(post)) {}

bool Supervisor::tick() {
  const auto now = around_.clock();
  const bool looks = now.instant >= next_look_ || services_.empty();
  if (looks) {
    next_look_ = now.instant + 500ms;
    look_at_arrays();
  }
  for (auto& [name, service] : services_) {
    if (looks) service.is_suspended = around_.is_suspended(service.request().user);
    for (auto& [number, version] : service.versions) {
      follow_tasks(now, service, version, looks);
      check_replicas(now.instant, service, version);
    }
    judge_update(now.instant, service);
    service.room.tick(now.instant, service);
    follow_plan(now.instant, service);
    tell_if_down(now.instant, service);
    tell_of_bad_update(service);
    if (service.failure_mail && !service.failure_mail->tick(now.instant, around_)) service.failure_mail.reset();
  }
  follow_budgets(now.instant);
  tell_of_operators_stops();
  end_stray_replicas(now.instant);
  return entrance_.tick(now.instant) || !services_.empty() || has_stray_replicas_ || !stopped_.empty();
}

// Arrays found by the first call predate this supervisor and may have had ready replicas, so they get `may_work`.
void Supervisor::look_at_arrays() {
  std::set<JobId> arrays;
  for (auto& array : around_.jobs.service_arrays()) {
    arrays.insert(array.id);
    auto& version = services_[service_of(*array.request)].versions[array.id.number];
    version.array = std::move(array);
    if (!has_looked_) version.may_work = version.predates_daemon = true;
  }
  has_looked_ = true;
  has_stray_replicas_ = !around_.jobs.stray_replicas().empty();
  forget_versions_except(arrays);
}

void Supervisor::forget_versions_except(const std::set<JobId>& arrays) {
  for (auto& [name, service] : services_) {
    auto last_replica = name_of(service.newest());
    last_replica.task = service.newest().next_task.value_or(1) - 1;
    std::erase_if(service.versions, [&](const auto& each) { return !arrays.contains(each.second.array.id); });
    if (service.versions.empty())
      around_.controller({.is_operator = true}, GetJob{last_replica, 1min}, stopped_.emplace_back().ask());
  }
  std::erase_if(services_, [](const auto& each) { return each.second.versions.empty(); });
}

// Cancels replicas whose array is gone: they cost money, and nobody can reach them. They are left by a cancel of only
// the pending jobs, or by a restore from a backup that is older than their array.
void Supervisor::end_stray_replicas(Instant now) {
  if (!has_stray_replicas_ || now < next_stray_cancel_) return;
  next_stray_cancel_ = now + 10s;
  for (const auto& [id, request] : around_.jobs.stray_replicas()) {
    around_.controller({.user = request->user, .is_operator = true},
                       ActOnJob{.act = JobAct::cancel, .job = {around_.site, id.number, id.task}},
                       [](const ApiReply&) {});
  }
}

// Polls the array's tasks. A list requested before a replica's start was confirmed may lack it, and is dropped.
void Supervisor::follow_tasks(Now now, Service& service, Version& version, bool asks) {
  if (version.start.take()) version.list = {};
  if (version.start.is_open()) return;
  if (const auto list = version.list.take(); list && *list)
    take_list(now, service, version, std::get<JobList>(**list).jobs);
  if (version.list.is_open() || !asks) return;
  const ListJobs tasks{.selector = {.jobs = {{.number = version.array.id.number}}}};
  around_.controller(submitter_of(*version.array.request), tasks, version.list.ask());
}

// Adds a replica for each task that has started since the last poll, even one that ended before any poll saw it.
void Supervisor::add_new_replicas(const JobView& array, Version& version) const {
  const auto waiting = parse_array(array.array_waiting);
  if (!waiting || waiting->empty()) return;
  const auto next = waiting->tasks.front();
  for (auto task = std::exchange(version.next_task, next).value_or(next); task < next; ++task) {
    const JobId id{.store = array.id.store, .number = array.id.number, .task = task};
    auto& job = version.replicas[id].job;
    job = {.id = id, .id_text = format_job(around_.site, id), .origin = around_.site, .request = array.request};
  }
}

void Supervisor::take_list(Now now, Service& service, Version& version, const std::vector<JobView>& jobs) {
  if (!version.view &&
      std::ranges::none_of(jobs, [](const JobView& job) { return job.started.known() && !job.outcome; }))
    version.predates_daemon = false;
  std::set<JobId> listed;
  for (const auto& job : jobs) {
    if (job.id.task == JobId::no_task) {
      version.view = job;
      add_new_replicas(job, version);
    } else if (!job.outcome) {
      listed.insert(job.id);
      update(now, job, version.replicas[job.id]);
    }
  }
  std::erase_if(version.replicas, [&](const auto& each) {
    const auto& [id, replica] = each;
    if (listed.contains(id)) return false;
    const bool was_meant_to_end = replica.retired || replica.job.reason.code == ReasonCode::cancelling ||
                                  (replica.is_leaving && replica.health.was_ready());
    const auto cause = replica.first_ready ? ReasonCode::replica_ended_early : ReasonCode::replica_never_ready;
    if (!was_meant_to_end && !replica.has_lasted) note_failure(now.instant, service, version, replica, cause);
    service.answers.forget(id);
    std::erase_if(service.replica_of_key, [&](const auto& kept) { return kept.second == id; });
    return true;
  });
  version.is_list_outdated = false;
  mark_leaving(now.instant, version);
}

void Supervisor::check_replicas(Instant now, Service& service, Version& version) {
  const auto& request = *version.array.request;
  for (auto& [id, replica] : version.replicas) {
    if (replica.retired) end_retired(now, version, replica);
    if (is_ending(replica)) continue;
    if (service.is_suspended) replica.retired = now;  // it gets no requests, but would still cost money
    const bool waits_apart = replica.job.request->wishes.excluded != request.wishes.excluded && !replica.started;
    if (waits_apart && replica.job.state == "PENDING" && now > replica.first_seen + wait_apart_max)
      replica.retired = now;
    if (replica.started) check_replica(now, service, version, replica);
  }
}

void Supervisor::check_replica(Instant now, Service& service, Version& version, Replica& replica) {
  const auto& request = *version.array.request;
  const auto host = around_.url.substr(around_.url.find("//") + 2);
  const Health::Probe probe{request.home->options->health_path, host.substr(0, host.find('/')),
                            service_of(request).path(), replica.open_requests() > 0};
  replica.health.tick(now, probe, [&, name = replica.name()](AnswerTo<PortStream> answer) {
    around_.streams.connect(submitter_of(request), name, service_port, std::move(answer));
  });
  if (replica.health.is_ready()) {
    version.may_work = true;
    version.first_ready = version.first_ready.value_or(now);
    replica.first_ready = replica.first_ready.value_or(now);
    const bool has_lasted = !version.is_worse && (now > *replica.first_ready + good_start || replica.is_leaving);
    if (has_lasted && !std::exchange(replica.has_lasted, true)) {
      version.failures = 0;
      version.is_failure_told = false;
    }
  }
  const auto fault = fault_of(now, service, replica);
  if (fault.empty()) return;
  replica.retired = now;
  if (!replica.has_lasted || fault.code == ReasonCode::replica_answers_errors)
    note_failure(now, service, version, replica, fault);
}

// A single early end may be bad luck. A version that has never been ready, or a broken replica, is told at once.
void Supervisor::note_failure(Instant now, Service& service, Version& version, const Replica& replica,
                              const Reason& cause) const {
  version.last_failure = replica.job.id_text;
  version.last_cause = cause;
  if (const auto placed = around_.jobs.find(replica.job.id); placed && !placed->host.empty())
    version.failed_at[placed->host] = now;
  version.next_start = now + pause_after(++version.failures);
  const bool is_serious =
      version.failures >= failures_until_pause || !version.may_work || cause.code == ReasonCode::replica_answers_errors;
  if (is_serious && !std::exchange(version.is_failure_told, true))
    service.failure_mail.emplace(replica.job, cause, now);
}

void Supervisor::follow_plan(Instant now, Service& service) {
  std::vector<PlannedVersion> versions;
  for (const auto& [number, version] : service.versions) {
    if (!version.view) return;
    versions.push_back(planned(now, version));
  }
  versions.back().is_given_room = service.room.is_given();
  auto plans = plan_versions(versions);
  auto plan = plans.begin();
  for (auto& [number, version] : service.versions) {
    for (const auto& id : plan->surplus) version.replicas.at(id).retired = now;
    if (plan->starts_one && !service.is_suspended) start_replica(now, version);
    if (!plan->starts_one) version.quote = {};
    if (plan->is_replaced && version.replicas.empty() && !std::exchange(version.is_list_outdated, true))
      cancel(version, name_of(version));
    ++plan;
  }
}

// Starts one more replica. If others exist, first gets a quote, to find a site that runs none of them.
void Supervisor::start_replica(Instant now, Version& version) {
  const bool is_free_to_start = version.view->reason.code == ReasonCode::array_task_limit;
  if (version.is_list_outdated || !is_free_to_start || now < version.next_start || is_being_placed(now, version))
    return;
  const auto& request = version.array.request;
  const auto siblings = siblings_by_site(now, version);
  const auto quote = version.quote.take();
  if (!quote && version.quote.is_open()) return;
  if (!quote && !siblings.empty())
    return around_.controller(submitter_of(*request), QuoteJob{request}, version.quote.ask());
  JobChange change;
  change.new_replica_avoids =
      quote && *quote ? sites_to_avoid(std::get<Quote>(**quote), siblings) : std::vector<SiteName>();
  version.is_list_outdated = true;
  around_.controller(submitter_of(*request), ActOnJob{.act = JobAct::update, .job = name_of(version), .change = change},
                     version.start.ask());
}

// Cancels a retired replica once it is drained. One that its host is reclaiming is left to the host, which is cheaper.
void Supervisor::end_retired(Instant now, const Version& version, Replica& replica) const {
  if (now < replica.next_cancel || replica.job.state == "COMPLETING") return;
  if (now < *replica.retired + drain_time_max && (replica.open_requests() > 0 || replica.has_notice())) return;
  replica.next_cancel = now + 10s;
  cancel(version, replica.name());
}

void Supervisor::cancel(const Version& version, const JobName& job) const {
  around_.controller(submitter_of(*version.array.request), ActOnJob{.act = JobAct::cancel, .job = job},
                     [](const ApiReply&) {});
}

}  // namespace hansa::serving
