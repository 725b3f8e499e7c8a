#include "src/site/requests/api_service.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/sessions/dev_machine.hpp"
#include "messages/access.hpp"
#include "messages/health.hpp"
#include "messages/jobs.hpp"
#include "messages/run_files.hpp"
#include "messages/sessions.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/log/log.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/site/requests/operator_audit.hpp"
#include "src/site/requests/uploaders.hpp"

namespace hansa {
namespace {

std::string text_of(const JobName& name) {
  return name.site.value + "-" + std::to_string(name.number) +
         (name.task == JobId::no_task ? "" : "_" + std::to_string(name.task));
}

// A repeated key answers with its job. So callers who share a user's name, but not all its jobs, have keys of their
// own.
void keep_keys_apart(const Caller& caller, ApiCall& call) {
  if (!caller.family_only && caller.kind != UserKind::namesake) return;
  const auto prefix = (caller.family_only ? std::to_string(caller.job.number) : "token") + '\n';
  const auto mark = [&](std::string& key) {
    if (!key.empty()) key.insert(0, prefix);
  };
  if (auto* act = std::get_if<ActOnJob>(&call)) mark(act->idempotency_key);
  if (auto* submit = std::get_if<SubmitJobs>(&call)) {
    for (auto& job : submit->jobs) mark(job.idempotency_key);
  }
}

// For problems that the controller knows nothing of.
std::function<void(ApiReply)> with_health(DaemonHealth more, std::function<void(ApiReply)> answer) {
  return [more = std::move(more), answer = std::move(answer)](ApiReply reply) {
    if (!reply) return answer(std::move(reply));
    auto* figures = std::get_if<SiteFigures>(&*reply);
    auto& status = figures != nullptr ? figures->status : std::get<SiteStatus>(*reply);
    status.last_backup = more.last_backup;
    auto& problems = status.problems;
    problems.insert(problems.end(), more.problems.begin(), more.problems.end());
    std::stable_partition(problems.begin(), problems.end(), [](const SiteProblem& each) { return !each.is_warning; });
    answer(std::move(reply));
  };
}

// The warning of a stalled queue names users and organisations.
DaemonHealth as_seen_by(const Caller& caller, DaemonHealth health) {
  if (!caller.is_operator && !caller.reads_only)
    std::erase_if(health.problems, [](const SiteProblem& each) { return each.what.code == ReasonCode::queue_stalled; });
  return health;
}

// Those of an array: of all its tasks.
bool are_results_discarded(const JobName& job, const RunIndex& directory, const staging::StagingService& files) {
  const auto is_discarded = [&](const JobName& name) {
    const auto id = directory.resolve(name);
    const auto placed = id ? directory.find(*id) : std::nullopt;
    return placed && placed->ended && files.are_results_deleted(*id);
  };
  auto task = job.task == JobId::no_task ? directory.next_task_with_results(job) : std::nullopt;
  if (!task) return is_discarded(job);
  while (task && is_discarded(*task)) task = directory.next_task_with_results(*task);
  return !task;
}

const JobName* job_shown_by(const ApiCall& call) {
  if (const auto* get = std::get_if<GetJob>(&call)) return &get->job;
  const auto* why = std::get_if<WhyJob>(&call);
  return why != nullptr ? &why->job : nullptr;
}

std::function<void(ApiReply)> without_kept_until(std::function<void(ApiReply)> answer) {
  return [answer = std::move(answer)](ApiReply reply) {
    if (auto* view = reply ? std::get_if<JobView>(&*reply) : nullptr) view->results_kept_until = {};
    if (auto* why = reply ? std::get_if<Why>(&*reply) : nullptr) why->job.results_kept_until = {};
    answer(std::move(reply));
  };
}

}  // namespace

void ApiService::call(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) {
  if (const auto* submit = std::get_if<SubmitJobs>(&call)) {
    if (auto checked = check_inputs(caller, *submit); !checked) return answer(checked.error());
  }
  keep_keys_apart(caller, call);
  if (auto note = note_of(caller, call, parts_.site, *parts_.directory))
    answer = noted(std::move(*note), parts_.audit, std::move(answer));
  if (auto* act = std::get_if<ActOnJob>(&call); act && act->act == JobAct::rerun) attach_payload(*act);
  if (const auto* act = std::get_if<ActOnJobs>(&call)) answer = audited(caller, *act, std::move(answer));
  if (const auto* act = std::get_if<ActOnSite>(&call)) answer = audited(caller, *act, std::move(answer));
  if (const auto* get = std::get_if<GetJob>(&call)) answer = with_machines(*get, std::move(answer));
  if (const auto* job = job_shown_by(call); job && are_results_discarded(*job, *parts_.directory, *parts_.staging))
    answer = without_kept_until(std::move(answer));
  if (std::holds_alternative<GetStatus>(call))
    answer = with_health(as_seen_by(caller, parts_.health()), std::move(answer));
  if (std::holds_alternative<GetFigures>(call)) answer = with_health(parts_.health(), std::move(answer));
  if (auto* trust = std::get_if<TrustCall>(&call))
    return parts_.trust->call(caller, std::move(*trust), std::move(answer));
  auto admitted = limit_.enter(caller, call, answer);
  if (!admitted) return answer(admitted.error());
  if (const auto* act = std::get_if<ActOnJob>(&call); act && runs_a_machine_again(caller, *act))
    return act_on_machine(caller, *act, std::move(*admitted));
  parts_.controller(caller, std::move(call), std::move(*admitted));
}

// Read here, not where the answer comes: the controller waits for no file system.
std::function<void(ApiReply)> ApiService::with_machines(const GetJob& call,
                                                        std::function<void(ApiReply)> answer) const {
  const auto id = parts_.directory->resolve(call.job);
  const auto job = id ? parts_.directory->find(*id) : std::nullopt;
  if (!job || job->ended || job->host != parts_.site || parts_.backend == nullptr) return answer;
  return [machines = parts_.backend->machines_of({*id, job->epoch}), answer = std::move(answer)](ApiReply reply) {
    auto* view = reply ? std::get_if<JobView>(&*reply) : nullptr;
    if (view != nullptr && view->state == "RUNNING") view->machines = machines;
    answer(std::move(reply));
  };
}

// A job that has ended is run again as a new one, which needs what the journal keeps of it.
void ApiService::attach_payload(ActOnJob& call) const {
  const auto id = parts_.directory->resolve(call.job);
  if (!id) return;
  auto payload = parts_.directory->payload_of(parts_.directory->present_id(*id));
  if (!payload) return;
  call.payload = std::move(*payload);
  const auto decoded = decode<JobPayload>(*call.payload);
  if (!decoded) return;
  if (const auto first = parts_.staging->as_submitted(*id, *decoded); first != *decoded) call.payload = encode(first);
  const auto job = parts_.directory->find(*id);
  if (!job || job->outcome->state == FinalState::completed) return;
  call.continuation =
      parts_.staging->continuation_of(*id, *decoded, {job->host, job->epoch, job->request->checkpoint, job->outcome});
}

bool ApiService::runs_a_machine_again(const Caller& caller, const ActOnJob& call) const {
  if (call.act != JobAct::rerun && call.act != JobAct::requeue) return false;
  const auto job = find(caller, call.job);
  return job && is_of_dev_machine(*job->placed.request);
}

// Another run would be paid for from its own start, and a new job would have nobody to stop it at the chosen time. But
// a user can still give up a run whose host is away.
void ApiService::act_on_machine(const Caller& caller, const ActOnJob& call,
                                std::function<void(ApiReply)> answer) const {
  parts_.controller(caller, GetJob{call.job},
                    [ask = parts_.controller, caller, call, answer = std::move(answer)](const ApiReply& reply) {
                      if (!reply) return answer(reply);
                      const auto& job = std::get<JobView>(*reply);
                      if (job.state == "RUNNING" || (job.outcome && job.state != "COMPLETING"))
                        return answer(refusal(ReasonCode::machine_not_rerun));
                      ask(caller, call, answer);
                    });
}

// Only the answer tells which jobs were selected.
std::function<void(ApiReply)> ApiService::audited(const Caller& caller, const ActOnJobs& call,
                                                  std::function<void(ApiReply)> answer) const {
  if (!caller.is_operator) return answer;
  return [caller, each = ActOnJob{.act = call.act, .reason = call.reason}, site = parts_.site,
          directory = parts_.directory, audit = parts_.audit_all, answer = std::move(answer)](ApiReply reply) {
    if (reply) audit(notes_of_acts(caller, each, std::get<ActsDone>(*reply), site, *directory));
    answer(std::move(reply));
  };
}

// Who did what to a site stays in its log, done or refused.
std::function<void(ApiReply)> ApiService::audited(const Caller& caller, const ActOnSite& call,
                                                  std::function<void(ApiReply)> answer) {
  return [user = caller.user, call, answer = std::move(answer)](ApiReply reply) {
    const std::string outcome = reply ? "done" : reply.error().text;
    log_event(LogSeverity::warn, "operator_acted",
              {{"act", std::string(to_word(call.act))}, {"site", call.site.value}, {"by", user}, {"outcome", outcome}});
    const auto& when = call.maintenance;
    if (reply && (when.from.known() || when.until.known())) {
      log_event(LogSeverity::info, "maintenance_planned",
                {{"from", when.from.known() ? format_utc_seconds(when.from) : "now"},
                 {"until", when.until.known() ? format_utc_seconds(when.until) : "resumed"},
                 {"reason", when.reason}});
    }
    answer(std::move(reply));
  };
}

// A job on record has its files: what was named must have been brought before the submission.
Status ApiService::check_inputs(const Caller& caller, const SubmitJobs& call) const {
  for (const auto& job : call.jobs) {
    if (job.request->bundle_bytes == 0) continue;
    const auto payload = decode<JobPayload>(*job.payload);
    if (!payload) return payload.error();
    if (auto checked = parts_.staging->check_inputs(uploader_of(caller), payload->inputs); !checked)
      return checked.error();
  }
  return success();
}

Result<ApiService::Found> ApiService::find(const Caller& caller, const JobName& name) const {
  const auto id = parts_.directory->resolve(name);
  const auto placed = id ? parts_.directory->find(*id) : std::nullopt;
  // Who is called mei at a lost site is not who is called mei here.
  const bool own = name.site == parts_.site;
  if (!placed && own && name.task != JobId::no_task && find(caller, {.site = name.site, .number = name.number}))
    return not_found({ReasonCode::task_has_no_files, {{"task", text_of(name)}}});
  if (!placed || !(own ? sees_job(caller, *id, *placed->request) : sees_every_job(caller)))
    return not_found(with_family_hint(caller, {ReasonCode::files_elsewhere, {{"job", text_of(name)}}}));
  if (!caller.is_operator && !own)
    return refusal({ReasonCode::operators_only, {{"act", "read files of jobs that this site adopted"}}});
  if (!speaks_for(caller, *id, *placed->request)) return not_your_job(caller, text_of(name), *placed->request);
  return Found{*id, *placed};
}

Result<JobPayload> ApiService::source_of(const Caller& caller, const JobName& job) const {
  const auto found = find(caller, job);
  if (!found) return found.error();
  const auto encoded = parts_.directory->payload_of(found->id);
  if (!encoded) return not_found({ReasonCode::script_gone, {{"job", text_of(job)}}});
  auto payload = decode<JobPayload>(**encoded);
  if (!payload) return payload;
  auto source = parts_.staging->as_submitted(found->id, std::move(*payload));
  parts_.staging->grant_inputs(uploader_of(caller), source.inputs);
  return source;
}

void ApiService::read_log(const Caller& caller, const JobName& job, LogWish log, std::uint64_t offset, Duration wait,
                          std::function<void(Result<LogPiece>)> answer) {
  const auto found = find(caller, job);
  if (!found) return answer(found.error());
  if (found->placed.ended && parts_.staging->are_results_deleted(found->id))
    return answer(not_found(ReasonCode::results_discarded));
  // Where it goes is asked again soon, when it is nowhere yet.
  constexpr Duration placing = std::chrono::milliseconds(200);
  const staging::LogQuery query{.run = {.job = found->id, .epoch = found->placed.epoch},
                                .stream = log.is_stderr ? LogStream::err : LogStream::out,
                                .offset = offset,
                                .bytes_max = log.bytes_max,
                                .wait = found->placed.accepted ? wait : std::min(wait, placing),
                                .of_all_runs = log.of_all_runs,
                                .is_over = found->placed.ended && !found->placed.has_outputs};
  auto admitted = limit_.follow_log(caller, answer);
  if (!admitted) return answer(admitted.error());
  parts_.staging->read_log(query, found->placed.files_at, std::move(*admitted));
}

void ApiService::output_manifest(const Caller& caller, const JobName& job, OutputsWish wish,
                                 std::function<void(Result<JobOutputs>)> answer) {
  const auto found = find(caller, job);
  if (!found) return answer(found.error());
  const auto not_ended = refusal({ReasonCode::job_not_ended, {{"job", text_of(job)}}});
  if (!found->placed.ended && wish == OutputsWish::final) return answer(not_ended);
  if (parts_.staging->are_results_deleted(found->id)) return answer(not_found(ReasonCode::results_discarded));
  const auto with_names = [files = parts_.staging, directory = parts_.directory, id = found->id, placed = found->placed,
                           not_ended, answer = std::move(answer)](Result<Manifest> manifest) {
    if (!manifest && !placed.ended) return answer(not_ended);
    if (!manifest && !placed.has_outputs) return answer(JobOutputs{.deleted = files->deleted_files(id)});
    if (!manifest) return answer(manifest.error());
    JobOutputs outputs{.manifest = std::move(*manifest), .deleted = files->deleted_files(id)};
    const auto encoded = directory->payload_of(id);
    if (const auto payload = encoded ? decode<JobPayload>(**encoded) : Result<JobPayload>(JobPayload{})) {
      outputs.stdout_path = payload->stdout_path;
      outputs.stderr_path = payload->stderr_path;
      outputs.sent = files->first_inputs(id, *payload);
    }
    answer(std::move(outputs));
  };
  if (!found->placed.has_outputs) return parts_.staging->earlier_manifest(found->id, with_names);
  parts_.staging->output_manifest(found->id, with_names);
}

// Only the controller knows whether they are still on their way, or being written to the job's folder.
void ApiService::delete_results(const Caller& caller, const JobName& job, std::function<void(Status)> answer) {
  const auto found = find(caller, job);
  if (!found) return answer(found.error());
  if (!found->placed.ended) return answer(refusal({ReasonCode::job_not_ended, {{"job", text_of(job)}}}));
  if (auto note = note_of_job(caller, "discard", job, *parts_.directory)) parts_.audit(std::move(*note));
  call(caller, GetJob{.job = job},
       [files = parts_.staging, id = found->id, answer = std::move(answer)](const ApiReply& reply) {
         if (!reply) return answer(reply.error());
         const auto* view = std::get_if<JobView>(&*reply);
         if (view == nullptr || !view->outputs_home) return answer(refusal(ReasonCode::outputs_not_home));
         if (!view->array_counts.empty()) return answer(usage_error(ReasonCode::discard_needs_task));
         files->delete_results(id, answer);
       });
}

void ApiService::missing_chunks(const Caller& caller, std::vector<ContentHash> hashes,
                                std::function<void(Result<std::vector<ContentHash>>)> answer) {
  parts_.staging->missing_chunks(uploader_of(caller), hashes, answer);
}

void ApiService::put_chunk(const Caller& caller, const ContentHash& hash, std::string zstd,
                           std::function<void(Status)> answer) {
  parts_.staging->put_chunk(uploader_of(caller), hash, std::move(zstd), std::move(answer));
}

void ApiService::get_output_chunk(const Caller& caller, const JobName& job, const ContentHash& hash,
                                  std::function<void(Result<std::string>)> answer) {
  const auto found = find(caller, job);
  if (!found) return answer(found.error());
  parts_.staging->get_output_chunk(found->id, hash, std::move(answer));
}

}  // namespace hansa
