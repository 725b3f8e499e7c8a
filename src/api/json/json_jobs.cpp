#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/old_sentences.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/sessions/dev_machine.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/notes.hpp"
#include "src/api/json/job_lines.hpp"
#include "src/api/json/job_remarks.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_cost.hpp"
#include "src/api/json/json_mounts.hpp"
#include "src/api/json/json_use.hpp"
#include "src/api/json/json_views.hpp"
#include "src/api/json/json_volume.hpp"
#include "src/api/json/json_wishes.hpp"

namespace hansa::gateway {
namespace {

using Json = nlohmann::ordered_json;

Json wished_labels(const JobRequest& request) {
  auto labels = request.resources.labels;
  for (const auto* label :
       {mounts_images_label, setup_label, writable_images_label, root_inside_label, entrypoint_label, disk_size_label})
    std::erase(labels, label);  // not the user's wish
  return labels;
}

using Asked = const JobRequest&;

constexpr JsonField<JobRequest> fields_of_request[] = {
    {"nodes", [](Asked job) -> Json { return job.resources.nodes; }},
    {"accelerators_per_node", [](Asked job) -> Json { return job.resources.per_node.accelerators; }},
    {"cores_per_node", [](Asked job) -> Json { return job.resources.per_node.cores; }},
    {"memory_bytes_per_node", [](Asked job) -> Json { return job.resources.per_node.memory_mib << 20; }},
    {"models", [](Asked job) -> Json { return job.resources.models; }},
    {"labels", wished_labels},
    {"nodes_max", [](Asked job) -> Json { return std::max(job.resources.nodes, nodes_wanted(job.resources)); }},
    {"pools", [](Asked job) -> Json { return job.resources.pools; }},
    // Without memory nobody else can use a node.
    {"exclusive", [](Asked job) -> Json { return job.resources.exclusive || job.resources.whole_memory; }},
    {"requeue", [](Asked job) -> Json { return job.requeue; }},
    {"bundle_bytes", [](Asked job) -> Json { return job.bundle_bytes; }},
};

template <class Subject>
Json object_of_fields(std::span<const JsonField<Subject>> fields, const Subject& subject) {
  auto object = object_with_room(fields.size());
  for (const auto& field : fields) {
    auto value = field.of(subject);
    if (!field.is_optional || !value.is_null())
      object.template get_ref<Json::object_t&>().emplace_back(field.name, std::move(value));
  }
  return object;
}

Json request_json(const JobRequest& request) {
  const auto& resources = request.resources;
  auto out = object_of_fields(plain_request_fields(), request);
  add_wishes(request, out);
  if (const auto mib = resources.card->memory_mib; mib > 0) out["accelerator_memory_bytes"] = mib << 20;
  if (request.reclaimable.wished) {
    out["reclaimable"] = request.reclaimable.holds();
    out["least_notice_s"] = seconds(request.reclaimable.least_notice);
  }
  for (const auto& volume : request.volumes) {
    if (is_workspace(volume)) out["workspace"] = workspace_name_in(request.volumes);
    if (is_workspace_copy(volume)) out["workspace_copy"] = workspace_name_of(volume);
    if (!is_mount_volume(volume) && !is_home_volume(volume)) out["volumes"].push_back(volume_json(volume));
  }
  if (request.retries.allowed > 0) {
    out["retries"] = request.retries.allowed;
    out["retries_used"] = request.retries.used;
  }
  if (is_of_service(request)) out["service"] = request.home->options->service;
  if (is_of_dev_machine(request)) out["dev_machine"] = true;
  if (!request.home->mounts.empty()) out["mounts"] = mounts_json(request);
  return out;
}

// As sbatch writes them: "afterok:7,singleton".
std::string dependencies_text(const std::vector<Dependency>& dependencies) {
  constexpr const char* kinds[] = {"afterok", "afterany", "afternotok", "singleton"};
  std::string text;
  for (const auto& each : dependencies) {
    if (!text.empty()) text += each.alternative ? '?' : ',';
    text += each.from_start ? "after" : each.same_task ? "aftercorr" : kinds[static_cast<std::size_t>(each.kind)];
    if (each.kind != DependencyKind::singleton) text += ":" + std::to_string(each.job.number);
    if (each.job.task != JobId::no_task) text += "_" + std::to_string(each.job.task);
    if (each.delay > Duration{0})
      text += "+" + std::to_string(std::chrono::ceil<std::chrono::minutes>(each.delay).count());
  }
  return text;
}

// Remarks are stored as English sentences, so their codes are read back from those. Most have the code `none`.
Json remark_reasons_json(const Json& remarks) {
  auto reasons = Json::array();
  for (const auto& remark : remarks) {
    auto reason = recognised(remark.get<std::string>(), notes_messages);
    if (reason.code == ReasonCode::said) reason = {};
    reasons.push_back({{"code", to_word(reason.code)}, {"values", reason_values_json(reason)}});
  }
  return reasons;
}

// Without what is empty.
Json submission_json(const JobView& job) {
  const auto& home = *job.request->home;
  auto facts = Json::object();
  const auto add = [&](const char* name, const std::string& text) {
    if (!text.empty()) facts[name] = text;
  };
  add("folder", home.start_folder);
  if (home.folder != home.start_folder) add("submitted_from", home.folder);
  add("command", home.command);
  add("stdout_path", home.stdout_path);
  add("stderr_path", home.stderr_path);
  add("comment", home.comment);
  add("account", home.billing_account);
  add("qos", home.qos);
  add("dependency", dependencies_text(job.request->dependencies));
  if (home.restarts > 0) facts["restarts"] = home.restarts;
  for (const auto& [name, value] : home.options->repeated) facts["options"][name] = value;
  if (!home.options->array.empty()) facts["options"]["array"] = home.options->array;
  if (const auto remarks = remarks_of(*job.request, job.origin); !remarks.empty()) facts["remarks"] = remarks;
  if (job.host_cannot_merge) {
    facts["remarks"].push_back("warning: " + job.host.value +
                               " runs an older release, which can't merge: files that the job deletes stay in its "
                               "folder, and that can damage a database or a git repository");
  }
  if (facts.contains("remarks")) facts["remark_reasons"] = remark_reasons_json(facts["remarks"]);
  return facts;
}

Json name_or_null(const SiteName& site) {
  return site.empty() ? Json() : Json(site.value);
}

Json missing_json(const MissingResults& missing) {
  auto files = Json::array();
  for (const auto& one : missing.named) {
    const auto why = one.why.why();
    files.push_back({{"path", one.path},
                     {"why", one.why.text()},
                     {"why_code", to_word(why.code)},
                     {"why_values", reason_values_json(why)}});
  }
  return {{"count", missing.count}, {"files", std::move(files)}};
}

// Slurm compares what wait() gives, so any exit code counts for more than a signal.
void add_worst_step(const RunSteps& steps, Json& outcome) {
  const auto rank = [](const StepEnd& end) { return std::pair(end.signal > 0 ? 0 : end.code, end.signal); };
  StepEnd worst;
  for (const auto& step : steps) {
    if (step.end && rank(*step.end) > rank(worst)) worst = *step.end;
  }
  if (worst != StepEnd{}) outcome["worst_step"] = {{"exit_code", worst.code}, {"signal", worst.signal}};
}

Json outcome_json(const Outcome& outcome) {
  const auto reason = outcome.reason.why();
  Json out{{"state", to_word(outcome.state)},
           {"exit_code", outcome.exit.code},
           {"signal", outcome.exit.signal},
           {"reason", outcome.reason.text()},
           {"reason_code", to_word(reason.code)},
           {"reason_values", reason_values_json(reason)},
           {"elapsed_s", seconds(outcome.usage.elapsed)},
           {"cpu_s", seconds(outcome.usage.cpu)},
           {"memory_peak_bytes", outcome.usage.memory_peak_mib << 20},
           {"unit_hours", outcome.usage.unit_hours},
           {"outputs", outcome.outputs == ContentHash{} ? Json() : Json(to_hex(outcome.outputs))},
           {"output_bytes", outcome.output_bytes},
           {"started", time_json(outcome.started)},
           {"ended", time_json(outcome.ended)},
           {"where", outcome.where},
           {"missing", missing_json(outcome.missing)},
           {"steps", outcome.steps->size()},
           {"conflicts", outcome.conflicts}};
  add_worst_step(*outcome.steps, out);
  if (outcome.use->exists()) out["use"] = use_summary_json(*outcome.use);
  return out;
}

Json source_json(const CheckpointSource& source) {
  if (!source.exists()) return {};
  return {{"site", source.site.value},
          {"epoch", source.epoch.value},
          {"bytes", source.bytes},
          {"written", time_json(source.written)}};
}

Json checkpoint_json(const Checkpoint& checkpoint) {
  if (checkpoint == Checkpoint{}) return {};
  const auto problem = checkpoint.problem.why();
  return {{"resumed", source_json(checkpoint.resumed)},
          {"copy", source_json(checkpoint.copy)},
          {"problem", checkpoint.problem.text()},
          {"problem_code", to_word(problem.code)},
          {"problem_values", reason_values_json(problem)}};
}

void append_id(std::string& text, const SiteName& site, const JobId& job) {
  text += R"({"id":")" + format_job(site, job) + R"(","number":)" + std::to_string(job.number) + '}';
}

Json array_counts_json(const JobView& job) {
  Json counts;
  for (const auto& [state, count] : job.array_counts) counts[std::string(state)] = count;
  return counts;
}

Json missed_files_json(const JobView& job) {
  Json paths;
  for (const auto& path : job.missed->paths) paths.push_back(shown_as_utf8(path));
  return paths;
}

using Viewed = const JobView&;

constexpr JsonField<JobView> fields_of_job[] = {
    {"id", [](Viewed job) -> Json { return job.id_text; }},
    {"number", [](Viewed job) -> Json { return job.id.number; }},
    {"task", [](Viewed job) -> Json { return job.id.task == JobId::no_task ? Json() : Json(job.id.task); }},
    {"name", [](Viewed job) -> Json { return job.name; }},
    {"user", [](Viewed job) -> Json { return job.user; }},
    {"state", [](Viewed job) -> Json { return job.state; }},
    {"reason", [](Viewed job) -> Json { return to_text(job.reason); }},
    {"reason_code", [](Viewed job) -> Json { return to_word(job.reason.code); }},
    {"reason_values", [](Viewed job) -> Json { return reason_values_json(job.reason); }},
    {"origin", [](Viewed job) -> Json { return name_or_null(job.origin); }},
    {"host", [](Viewed job) -> Json { return name_or_null(job.host); }},
    {"host_is_final", [](Viewed job) -> Json { return job.host_is_final; }},
    {"region_behind", [](Viewed job) -> Json { return job.region_behind ? Json(*job.region_behind) : Json(); }, true},
    {"where", [](Viewed job) -> Json { return job.where; }},
    {"resources", [](Viewed job) -> Json { return job.resources; }},
    {"time_limit_s", [](Viewed job) -> Json { return seconds(job.time_limit); }},
    {"epoch", [](Viewed job) -> Json { return job.epoch; }},
    {"submitted", [](Viewed job) -> Json { return time_json(job.submitted); }},
    {"started", [](Viewed job) -> Json { return time_json(job.started); }},
    {"ended", [](Viewed job) -> Json { return time_json(job.ended); }},
    {"expected_start", [](Viewed job) -> Json { return time_json(job.expected_start); }},
    {"age_s", [](Viewed job) -> Json { return seconds(job.age); }},
    {"since", [](Viewed job) -> Json { return time_json(job.since); }},
    {"next", [](Viewed job) -> Json { return to_text(job.next); }},
    {"next_code", [](Viewed job) -> Json { return to_word(job.next.code); }},
    {"next_values", [](Viewed job) -> Json { return reason_values_json(job.next); }},
    {"copy_at", [](Viewed job) -> Json { return name_or_null(job.copy_at); }},
    {"outputs_home", [](Viewed job) -> Json { return job.outputs_home; }},
    {"array_tasks_waiting", [](Viewed job) -> Json { return job.array_tasks_waiting; }},
    {"staged_bytes", [](Viewed job) -> Json { return job.staged_bytes; }},
    {"array_waiting", [](Viewed job) -> Json { return job.array_waiting; }},
    {"request", [](Viewed job) -> Json { return request_json(*job.request); }},
    {"outcome", [](Viewed job) -> Json { return job.outcome ? outcome_json(*job.outcome) : Json(); }},
    {"submission", submission_json},
    {"array_counts", array_counts_json},
    {"array_tasks_held",
     [](Viewed job) -> Json { return job.array_tasks_held > 0 ? Json(job.array_tasks_held) : Json(); }, true},
    {"results_kept_until", [](Viewed job) -> Json { return time_json(job.results_kept_until); }, true},
    {"blocked_by", [](Viewed job) -> Json { return job.blocked_by.empty() ? Json() : Json(job.blocked_by); }, true},
    {"missed_files", missed_files_json, true},
    {"cost", cost_json},
    {"queue_code", [](Viewed job) -> Json { return to_word(job.queue.code); }},
    {"machines", [](Viewed job) -> Json { return job.machines; }},
    {"checkpoint", [](Viewed job) -> Json { return checkpoint_json(*job.checkpoint); }},
};

}  // namespace

std::span<const JsonField<JobView>> job_view_fields() {
  return fields_of_job;
}

std::span<const JsonField<JobRequest>> plain_request_fields() {
  return fields_of_request;
}

Json job_json(const JobView& job) {
  return object_of_fields(job_view_fields(), job);
}

Json job_list_json(const JobList& list) {
  auto jobs = Json::array();
  for (const auto& job : list.jobs) jobs.push_back(job_json(job));
  return {{"total", list.total}, {"jobs", std::move(jobs)}};
}

void add_still_waits(const Acknowledged& done, Json& answer) {
  for (const auto& why : done.still_waits) {
    answer["still_waits"].push_back(
        {{"text", to_text(why)}, {"code", to_word(why.code)}, {"values", reason_values_json(why)}});
  }
}

Json why_json(const Why& why) {
  auto note = Json::parse(why.note, nullptr, false);
  if (note.is_discarded()) note = why.note.empty() ? Json() : Json(why.note);
  return {{"job", job_json(why.job)},
          {"note", std::move(note)},
          {"queue", to_text(why.job.queue)},
          {"queue_code", to_word(why.job.queue.code)},
          {"queue_values", reason_values_json(why.job.queue)}};
}

Json quote_json(const Quote& quote) {
  auto lines = Json::array();
  for (const auto& line : quote.lines) {
    lines.push_back({{"site", line.site.value},
                     {"offers", line.offers},
                     {"reason", to_text(line.reason)},
                     {"reason_code", to_word(line.reason.code)},
                     {"reason_values", reason_values_json(line.reason)},
                     {"pool", line.pool},
                     {"model", line.model},
                     {"start_s", seconds(line.start)},
                     {"price_per_hour", line.price_per_hour},
                     {"tflops", line.tflops},
                     {"chosen", line.chosen}});
    if (line.usual_memory_mib > 0) lines.back()["memory_bytes_per_node"] = line.usual_memory_mib << 20;
  }
  return with_costs({{"quotes", std::move(lines)}}, quote);
}

std::string submitted_text(const SiteName& site, const Submitted& submitted, bool many) {
  std::string text;
  if (!many && submitted.jobs.size() == 1) {
    append_id(text, site, submitted.jobs.front());
    if (submitted.time_limit <= Duration{0}) return text;
    text.pop_back();
    return text + ",\"time_limit_s\":" + std::to_string(std::llround(seconds(submitted.time_limit))) + '}';
  }
  text.reserve(48 * submitted.jobs.size() + 16);
  text = R"({"jobs":[)";
  for (const auto& job : submitted.jobs) {
    if (text.back() == '}') text += ',';
    append_id(text, site, job);
  }
  return text + "]}";
}

}  // namespace hansa::gateway
