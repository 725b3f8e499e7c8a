#include "src/platform/dev_machines/dev_machines.hpp"

#include <future>
#include <nlohmann/json.hpp>

#include "hansa/types/sessions/dev_machine.hpp"
#include "messages/limits.hpp"
#include "messages/sessions.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_views.hpp"
#include "src/files/files.hpp"

namespace hansa::dev_machines {
namespace {

using gateway::to_text;
using nlohmann::ordered_json;

constexpr std::size_t machines_per_user_max = 50;

std::uint64_t whole_seconds(Duration time) {
  return static_cast<std::uint64_t>(std::chrono::floor<std::chrono::seconds>(time).count());
}

Error no_such_machine(const std::string& name) {
  return not_found({ReasonCode::machine_not_found, {{"machine", staging::shown_path(name, 80)}}});
}

std::string choice_text(const LimitChoice& choice, Duration time) {
  return to_text({{"time_s", whole_seconds(time)},
                  {"for_time", gateway::quote_json(choice.for_time)},
                  {"limit_s", whole_seconds(choice.limit)},
                  {"for_limit", gateway::quote_json(choice.for_limit)}});
}

}  // namespace

const char* DevMachines::Machine::state() const {
  if (is_started()) return job->state == "PENDING" || job->state == "CONFIGURING" ? "starting" : "running";
  return job && job->state == "COMPLETING" ? "saving" : "stopped";
}

Amount DevMachines::Machine::unused_in(const std::string& budget) const {
  if (!job || job->request->home->budget != budget) return {};
  return std::max(job->cost->set_aside - job->cost->running, Amount{});
}

ordered_json DevMachines::Machine::to_json() const {
  ordered_json shown{{"name", workspace.name}, {"state", state()}};
  shown.update(Settings::from_text(record.settings).to_json());
  shown["bytes"] = workspace.versions.back().bytes;
  shown["time_s"] = record.time_s;
  shown["stops_at"] = gateway::time_json(job && is_started() ? stop_of(record, *job) : WallTime{});
  shown["job"] = job ? gateway::job_json(*job) : ordered_json();
  if (job && has_run_out_of_time(record, *job)) shown["ran_out_of_time"] = true;
  if (!unsaved_job.empty()) shown["unsaved_job"] = unsaved_job;
  if (const auto& newest = workspace.versions.back(); workspace.is_restored)
    shown["restored"] = {{"added", gateway::time_json(newest.added)}, {"files", newest.files}};
  if (workspace.problem.empty()) return shown;
  shown["problem"] = hansa::to_text(workspace.problem);
  shown["problem_code"] = to_word(workspace.problem.code);
  shown["problem_values"] = gateway::reason_values_json(workspace.problem);
  return shown;
}

ApiReply DevMachines::ask(const Caller& caller, ApiCall call) const {
  const auto told = std::make_shared<std::promise<ApiReply>>();
  auto answer = told->get_future();
  around_.api.call(caller, std::move(call), [told](ApiReply reply) { told->set_value(std::move(reply)); });
  if (answer.wait_for(std::chrono::seconds(30)) == std::future_status::ready) return answer.get();
  return unreachable({ReasonCode::site_not_ready, {{"site", around_.site.value}}});
}

// Lists only the caller's own machines, even for an operator.
std::vector<Workspace> DevMachines::workspaces_with_machines(Caller caller) const {
  caller.is_operator = false;
  auto all = around_.volumes.list_workspaces(caller, false);
  std::erase_if(all, [](const Workspace& each) { return !each.machine; });
  return all;
}

Result<DevMachines::Machine> DevMachines::with_job(const Caller& caller, const Workspace& workspace) const {
  Machine machine{workspace, workspace.machine.value_or(MachineRecord{})};
  for (const auto number : {machine.record.former_job, machine.record.job}) {
    if (number == 0) continue;
    const auto reply = ask(caller, GetJob{{around_.site, number}});
    if (!reply && reply.error().kind != ErrorKind::not_found) return reply.error();
    const auto* job = reply ? std::get_if<JobView>(&*reply) : nullptr;
    if (job == nullptr || !is_job_of(workspace, *job)) continue;
    if (number == machine.record.job) machine.job = *job;
    if (job->outcome && !job->outcome->missing.empty()) machine.unsaved_job = job->id_text;
  }
  return machine;
}

Result<DevMachines::Machine> DevMachines::find(const Caller& caller, const std::string& name) const {
  const auto all = workspaces_with_machines(caller);
  const auto found = std::ranges::find(all, name, &Workspace::name);
  return found == all.end() ? no_such_machine(name) : with_job(caller, *found);
}

Result<std::string> DevMachines::show(const Caller& caller, const std::string& name) const {
  const auto machine = find(caller, name);
  if (!machine) return machine.error();
  return to_text(machine->to_json());
}

Result<std::string> DevMachines::list(const Caller& caller) {
  auto rows = ordered_json::array();
  for (const auto& workspace : workspaces_with_machines(caller)) {
    const auto machine = with_job(caller, workspace);
    if (!machine) return machine.error();
    rows.push_back(machine->to_json());
  }
  return to_text({{"machines", std::move(rows)}});
}

Status DevMachines::act(const Caller& caller, JobAct act, std::uint64_t job) const {
  const auto reply = ask(caller, ActOnJob{.act = act, .job = {around_.site, job}});
  return reply ? success() : Status(reply.error());
}

Status DevMachines::keep(const Caller& caller, const std::string& name, const MachineRecord& record) const {
  auto kept = around_.volumes.keep_machine(caller, name, record);
  if (kept) watch_.follow({.name = name, .owner = caller.user, .machine = record});
  return kept;
}

Result<LimitChoice> DevMachines::quote(const Caller& caller, const Submission& job, const Machine& before) const {
  return choose_limit(job.request->resources.time_limit, [&](Duration limit) -> Result<Quote> {
    QuoteJob question{job.request, job.needs};
    question.request.edit().resources.time_limit = limit;
    const auto reply = ask(caller, std::move(question));
    if (!reply) return reply.error();
    const auto& offers = std::get<Quote>(*reply);
    return with_freed(offers, before.unused_in(offers.budget));
  });
}

// A restart cancels the running job, so first make sure that a site offers to run the next, and that files are saved.
Status DevMachines::check_restart(const Caller& caller, const std::string& name, const LimitChoice& choice) const {
  if (choice.for_limit.lines.empty()) return refusal({ReasonCode::machine_not_restarted, {{"machine", name}}});
  const auto saved = around_.volumes.save_workspace(caller, name);
  return saved ? saved
               : refusal({ReasonCode::machine_not_saved, {{"machine", name}, {"why", reason_of(saved.error())}}});
}

// Checks that a new job may start. With `restarts`, cancels the current job; the new one then waits for its workspace.
Status DevMachines::make_way(const Caller& caller, const std::string& name, bool restarts) const {
  const auto before = find(caller, name);
  if (!before && before.error().kind != ErrorKind::not_found) return before.error();
  if (!before && workspaces_with_machines(caller).size() >= machines_per_user_max)
    return refusal({ReasonCode::machines_too_many, {{"most", machines_per_user_max}}});
  if (!before || !before->job || !before->is_started()) return success();
  if (restarts) return act(caller, JobAct::cancel, before->record.job);
  return refusal({ReasonCode::machine_running, {{"machine", name}, {"job", before->job->id_text}}});
}

Status DevMachines::submit(const Caller& caller, const std::string& name, Submission job, MachineRecord record) const {
  job.held = true;
  const auto reply = ask(caller, SubmitJobs{{std::move(job)}});
  if (!reply) return reply.error();
  record.job = std::get<Submitted>(*reply).jobs.front().number;
  auto started = keep(caller, name, record);
  if (started) started = act(caller, JobAct::release, record.job);
  if (!started) (void)act(caller, JobAct::cancel, record.job);
  return started;
}

// Only a request with options creates a machine, so that a mistyped name starts nothing.
Result<std::string> DevMachines::start(const Caller& caller, const MachineStart& start) {
  const auto request = StartRequest::from_text(start.request);
  if (!request) return request.error();
  const auto before = find(caller, start.name);
  if (!before && (before.error().kind != ErrorKind::not_found || !request->options)) return before.error();
  const auto settings = request->applied_to(before ? Settings::from_text(before->record.settings) : Settings{});
  const auto body = job_of(start.name, settings, request->max_run_cost);
  auto job = body ? start.read_job(*body) : body.error();
  if (!job) return job.error();
  job->request.edit().resources.labels.emplace_back(machine_host_label);
  const auto time = job->request->resources.time_limit;
  auto limit = std::max<Duration>(time, std::chrono::seconds(request->limit_s));
  const bool ends_a_run = before && before->is_started() && request->restarts;
  if (start.is_quote || request->limit_s == 0 || ends_a_run) {
    const auto choice = quote(caller, *job, before ? *before : Machine{});
    if (!choice) return choice.error();
    if (start.is_quote) return choice_text(*choice, time);
    if (auto checked = ends_a_run ? check_restart(caller, start.name, *choice) : success(); !checked)
      return checked.error();
    if (request->limit_s == 0) limit = choice->limit;
  }
  job->request.edit().resources.time_limit = limit;
  const MachineRecord record{.time_s = whole_seconds(time),
                             .settings = to_text(settings.to_json()),
                             .former_job = before ? before->last_run() : 0};
  const std::lock_guard lock(mutex_);
  auto started = make_way(caller, start.name, request->restarts);
  if (started) started = submit(caller, start.name, std::move(*job), record);
  return started ? show(caller, start.name) : started.error();
}

Result<std::string> DevMachines::stop(const Caller& caller, const std::string& name) {
  const auto machine = find(caller, name);
  if (!machine) return machine.error();
  const auto stopped = machine->is_started() ? act(caller, JobAct::cancel, machine->record.job) : success();
  return stopped ? show(caller, name) : stopped.error();
}

Result<std::string> DevMachines::set_time(const Caller& caller, const std::string& name, const MachineTime& time) {
  const std::lock_guard lock(mutex_);
  auto machine = find(caller, name);
  if (!machine) return machine.error();
  if (!machine->job || !machine->is_started()) return refusal({ReasonCode::machine_stopped, {{"machine", name}}});
  const auto time_s = time.time_s.value_or(machine->record.time_s) + time.more_s.value_or(0);
  if (const auto limit_s = whole_seconds(machine->job->time_limit); time_s > limit_s)
    return refusal({ReasonCode::machine_beyond_limit, {{"machine", name}, {"limit_s", limit_s}}});
  machine->record.time_s = time_s;
  if (auto kept = keep(caller, name, machine->record); !kept) return kept.error();
  return to_text(machine->to_json());
}

}  // namespace hansa::dev_machines
