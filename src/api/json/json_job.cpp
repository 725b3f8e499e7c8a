#include "src/api/json/json_job.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/datasets.hpp"
#include "hansa/types/option_texts.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "messages/access.hpp"
#include "messages/jobs.hpp"
#include "messages/requests.hpp"
#include "messages/sessions.hpp"
#include "messages/streams.hpp"
#include "src/api/json/job_completion.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/api/json/json_mounts.hpp"
#include "src/api/json/json_script.hpp"
#include "src/api/json/json_service.hpp"
#include "src/api/json/json_variants.hpp"
#include "src/api/json/json_volume.hpp"
#include "src/api/json/json_wishes.hpp"
#include "src/api/json/launch_labels.hpp"
#include "src/api/stream_frames/port_names.hpp"

namespace hansa::gateway {
namespace {

// What the tables below fill in.
struct Draft {
  JobForm form;
  const JobFormContext& context;
  std::int32_t array_step = 1;
  bool cancels_at_deadline = false;
  std::string array_text{};
  bool is_service = false;
};

Complaint read_memory(const json& value, std::uint64_t& mib) {
  std::uint64_t bytes = 0;
  auto complaint = read_count(value, bytes, std::uint64_t{1} << 50);
  mib = (bytes + (1u << 20) - 1) >> 20;
  return complaint;
}

Complaint read_time_limit(const json& value, Duration& into) {
  if (auto complaint = read_seconds(value, into); !complaint.empty()) return complaint;
  return into <= Duration::zero() ? ReasonCode::must_be_positive : ReasonCode::none;
}

constexpr std::uint64_t nodes_most = 1'000'000;

const FormField<Spread> spread_fields[] = {
    {"parts", [](const json& v, Spread& s) { return read_count(v, s.parts, nodes_most); }},
    {"nodes_max", [](const json& v, Spread& s) { return read_count(v, s.nodes_max, nodes_most); }},
    {"accelerators", [](const json& v, Spread& s) { return read_flag(v, s.accelerators); }},
    {"memory", [](const json& v, Spread& s) { return read_flag(v, s.memory); }},
    {"grows", [](const json& v, Spread& s) { return read_flag(v, s.grows); }},
};

const FormField<ResourceRequest> resource_fields[] = {
    {"nodes", [](const json& v, ResourceRequest& r) { return read_count(v, r.nodes, nodes_most); }},
    {"accelerators_per_node",
     [](const json& v, ResourceRequest& r) { return read_count(v, r.per_node.accelerators, nodes_most); }},
    {"cores_per_node", [](const json& v, ResourceRequest& r) { return read_count(v, r.per_node.cores, nodes_most); }},
    {"memory_bytes_per_node", [](const json& v, ResourceRequest& r) { return read_memory(v, r.per_node.memory_mib); }},
    {"accelerator_memory_bytes",
     [](const json& v, ResourceRequest& r) { return read_memory(v, r.card.edit().memory_mib); }},
    {"pflops", [](const json& v, ResourceRequest& r) { return read_amount(v, r.pflops, 1e6); }},
    {"models", [](const json& v, ResourceRequest& r) { return read_texts(v, r.models, 256); }},
    {"architectures", [](const json& v, ResourceRequest& r) { return read_architectures(v, r.architectures); }},
    {"labels", [](const json& v, ResourceRequest& r) { return read_texts(v, r.labels, 256); }},
    {"time_limit_s", [](const json& v, ResourceRequest& r) { return read_time_limit(v, r.time_limit); }},
    {"exclusive", [](const json& v, ResourceRequest& r) { return read_flag(v, r.exclusive); }},
    {"pools", [](const json& v, ResourceRequest& r) { return read_texts(v, r.pools, 256); }},
    {"home_pools_only", [](const json& v, ResourceRequest& r) { return read_flag(v, r.home_pools_only); }},
    {"whole_memory", [](const json& v, ResourceRequest& r) { return read_flag(v, r.whole_memory); }},
    {"spread", [](const json& v, ResourceRequest& r) { return read_form(v, r.spread, spread_fields); }},
};

Complaint read_sites(const json& value, std::vector<SiteName>& into) {
  return read_list(value, [&](const json& item) -> Complaint {
    std::string text;
    if (auto complaint = read_text(item, text); !complaint.empty()) return complaint;
    auto site = parse_site_name(text);
    if (!site) return reason_of(site.error());
    into.push_back(*site);
    return {};
  });
}

template <class Choice, std::size_t Size>
Complaint read_choice(const json& value, Choice& into, const Choice (&known)[Size]) {
  std::string words;
  for (const auto choice : known) {
    if (value == std::string(to_word(choice))) {
      into = choice;
      return {};
    }
    words += (words.empty() ? "" : ", ") + std::string(to_word(choice));
  }
  return {ReasonCode::must_be_one_of, {{"words", words}}};
}

const FormField<DatasetWish> dataset_fields[] = {
    {"name",
     [](const json& v, DatasetWish& d) {
       auto complaint = read_word(v, d.name);
       if (!complaint.empty() || parse_dataset_choice(d.name)) return complaint;
       return Reason(ReasonCode::must_be_short_name);
     }},
    {"required", [](const json& v, DatasetWish& d) { return read_flag(v, d.required); }},
};

Complaint read_datasets(const json& value, std::vector<DatasetWish>& into) {
  constexpr std::size_t datasets_max = 64;
  if (value.is_array() && value.size() > datasets_max) return {ReasonCode::must_have_fewer, {{"most", datasets_max}}};
  return read_list(value, [&](const json& item) {
    auto complaint = read_form(item, into.emplace_back(), dataset_fields);
    if (complaint.empty() && into.back().name.empty()) return in_field("name", ReasonCode::must_be_given);
    return complaint;
  });
}

const FormField<PlacementWishes> wish_fields[] = {
    {"prefer", read_prefer},
    {"speeds", read_speeds},
    {"deadline_ms", read_deadline_ms},
    {"deadline_in_s", read_deadline_in},
    {"region", [](const json& v, PlacementWishes& w) { return read_word(v, w.region); }},
    {"within_s", [](const json& v, PlacementWishes& w) { return read_seconds(v, w.within); }},
    {"sites", [](const json& v, PlacementWishes& w) { return read_sites(v, w.sites); }},
    {"exclude", [](const json& v, PlacementWishes& w) { return read_sites(v, w.excluded); }},
    {"datasets", [](const json& v, PlacementWishes& w) { return read_datasets(v, w.datasets); }},
};

struct DependencyForm {
  std::string kind;
  std::string job;
  Duration delay{0};
  bool alternative = false;
};

const FormField<DependencyForm> dependency_fields[] = {
    {"kind", [](const json& v, DependencyForm& d) { return read_text(v, d.kind); }},
    {"job", [](const json& v, DependencyForm& d) { return read_text(v, d.job); }},
    {"delay_s", [](const json& v, DependencyForm& d) { return read_seconds(v, d.delay); }},
    {"alternative", [](const json& v, DependencyForm& d) { return read_flag(v, d.alternative); }},
};

struct DependencyName {
  std::string_view name;
  Dependency meaning;
};
const DependencyName dependency_names[] = {
    {"after", {.kind = DependencyKind::after_any, .job = {}, .from_start = true}},
    {"afterok", {.kind = DependencyKind::after_ok, .job = {}}},
    {"afterany", {.kind = DependencyKind::after_any, .job = {}}},
    {"afternotok", {.kind = DependencyKind::after_not_ok, .job = {}}},
    {"aftercorr", {.kind = DependencyKind::after_ok, .job = {}, .same_task = true}},
    {"singleton", {.kind = DependencyKind::singleton, .job = {}}},
};

Complaint unknown_dependency() {
  std::string words;
  for (const auto& known : dependency_names) words.append(words.empty() ? "" : ", ").append(known.name);
  return in_field("kind", {ReasonCode::must_be_one_of, {{"words", words}}});
}

Complaint resolve_dependency(const DependencyForm& form, const JobFormContext& context, Dependency& into) {
  const auto* known = std::find_if(std::begin(dependency_names), std::end(dependency_names),
                                   [&](const DependencyName& each) { return each.name == form.kind; });
  if (known == std::end(dependency_names)) return unknown_dependency();
  into = known->meaning;
  into.delay = into.from_start ? form.delay : Duration{0};
  into.alternative = form.alternative;
  if (into.kind == DependencyKind::singleton)
    return form.job.empty() ? Complaint{} : in_field("job", ReasonCode::must_be_absent_for_singleton);
  auto name = read_job_name(form.job, context.site);
  if (!name) return in_field("job", reason_of(name.error()));
  if (name->site != context.site) {
    return in_field("job", {ReasonCode::dependency_not_found, {{"job", form.job}, {"site", context.site.value}}});
  }
  into.job = JobId{.store = context.store, .number = name->number, .task = name->task};
  return {};
}

Complaint read_dependencies(const json& value, Draft& draft) {
  return read_list(value, [&](const json& item) {
    DependencyForm form;
    if (auto complaint = read_form(item, form, dependency_fields); !complaint.empty()) return complaint;
    return resolve_dependency(form, draft.context, draft.form.request.dependencies.emplace_back());
  });
}

// The array's step is the first that is written, as Slurm has it: 1 for "4,6,8".
Complaint read_array(const json& value, Draft& draft) {
  std::string text;
  if (auto complaint = read_text(value, text, 64u << 10); !complaint.empty()) return complaint;
  auto array = parse_array(text);
  if (!array) return reason_of(array.error());
  draft.form.array = std::move(*array);
  if (const auto colon = text.find(':'); colon != std::string::npos)
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), draft.array_step);
  draft.array_text = std::move(text);
  return {};
}

// A folder within the job's own, as its inputs and outputs are named.
Complaint read_inner_folder(const json& value, std::string& folder) {
  if (auto complaint = read_word(value, folder, 1'024); !complaint.empty()) return complaint;
  const auto framed = "/" + folder + "/";
  for (const auto* bad : {"/../", "/./", "//", "/.hansa/"}) {
    if (!folder.empty() && framed.find(bad) != std::string::npos) return Reason(ReasonCode::must_be_inner_folder);
  }
  return {};
}

const FormField<OutputDataset> output_dataset_fields[] = {
    {"name", [](const json& v, OutputDataset& o) { return read_word(v, o.name); }},
    {"folder", [](const json& v, OutputDataset& o) { return read_inner_folder(v, o.folder); }},
};

Complaint read_output_datasets(const json& value, Draft& draft) {
  if (value.size() > output_datasets_max) return {ReasonCode::must_have_fewer, {{"most", output_datasets_max}}};
  return read_list(value, [&](const json& item) {
    auto& output = draft.form.request.datasets.edit().outputs.emplace_back();
    const auto complaint = read_form(item, output, output_dataset_fields);
    return complaint.empty() && output.folder.empty() ? in_field("folder", ReasonCode::must_be_given) : complaint;
  });
}

Complaint read_home_volume(const json& value, std::string_view prefix, Draft& draft) {
  std::string name;
  if (auto complaint = read_word(value, name); !complaint.empty()) return complaint;
  if (!is_dataset_name(name)) return {ReasonCode::workspace_name_invalid, {{"text", name}}};
  draft.form.request.volumes.push_back({.name = std::string(prefix) + name});
  return {};
}

Complaint read_inputs(const json& value, Draft& draft) {
  auto manifest = read_manifest(value);
  if (!manifest) return reason_of(manifest.error());
  draft.form.request.bundle_bytes = manifest->bytes_to_fetch();
  draft.form.payload.inputs = std::move(*manifest);
  return {};
}

Complaint read_user(const json& value, Draft& draft) {
  std::string user;
  if (auto complaint = read_word(value, user); !complaint.empty()) return complaint;
  if (user != draft.context.caller.user && !draft.context.caller.is_operator) {
    return {ReasonCode::operators_only, {{"act", "submit jobs of other users"}}};
  }
  draft.form.request.user = std::move(user);
  return {};
}

// In its shortest form: folders are compared as text.
Complaint read_absolute_path(const json& value, std::string& into) {
  if (auto complaint = read_text(value, into, 4'096); !complaint.empty()) return complaint;
  const bool is_plain = into.starts_with('/') && std::filesystem::path(into).lexically_normal().string() == into;
  return is_plain ? Complaint{} : Reason(ReasonCode::must_be_plain_absolute_path);
}

JobHome& home_of(Draft& draft) {
  return draft.form.request.home.edit();
}

const FormField<Draft> folder_fields[] = {
    {"path", [](const json& v, Draft& d) { return read_absolute_path(v, home_of(d).folder); }},
    {"bytes", [](const json& v, Draft& d) { return read_count(v, d.form.request.bundle_bytes); }},
    {"stays", [](const json& v, Draft& d) { return read_flag(v, home_of(d).folder_stays); }},
};

Complaint read_travel(const json& value, ScriptNeeds& needs) {
  needs.travel = value == "always" ? TravelWish::always : value == "never" ? TravelWish::never : TravelWish::automatic;
  if (needs.travel != TravelWish::automatic || value == "auto") return {};
  return {ReasonCode::must_be_one_of, {{"words", "always, never, auto"}}};
}

Complaint read_shown_folders(const json& value, MissRules& rules) {
  if (auto complaint = read_texts(value, rules.shown_folders, 4'096); !complaint.empty()) return complaint;
  rules.shown_folders.resize(std::min(rules.shown_folders.size(), MissRules::shown_folders_max));
  return {};
}

const FormField<MissRules> miss_fields[] = {
    {"second_run", [](const json& v, MissRules& r) { return read_flag(v, r.allows_second_run); }},
    {"settings_agreed", [](const json& v, MissRules& r) { return read_flag(v, r.stops_for_settings); }},
    {"shown_folders", read_shown_folders},
};

const FormField<ScriptNeeds> need_fields[] = {
    {"misses", [](const json& v, ScriptNeeds& n) { return read_form(v, n.misses, miss_fields); }},
    {"paths", [](const json& v, ScriptNeeds& n) { return read_texts(v, n.paths); }},
    {"home", [](const json& v, ScriptNeeds& n) { return read_flag(v, n.home); }},
    {"pmi", [](const json& v, ScriptNeeds& n) { return read_flag(v, n.pmi); }},
    {"modules", [](const json& v, ScriptNeeds& n) { return read_texts(v, n.modules, 256); }},
    {"programs", [](const json& v, ScriptNeeds& n) { return read_texts(v, n.programs, 255); }},
    {"host_software", [](const json& v, ScriptNeeds& n) { return read_flag(v, n.host_software); }},
    {"lacks_evidence", [](const json& v, ScriptNeeds& n) { return read_flag(v, n.lacks_evidence); }},
    {"travel", read_travel},
    {"strict", [](const json& v, ScriptNeeds& n) { return read_flag(v, n.strict); }},
    {"host_labels", [](const json& v, ScriptNeeds& n) { return read_texts(v, n.host_labels, 256); }},
    {"architectures", [](const json& v, ScriptNeeds& n) { return read_architectures(v, n.architectures); }},
};

struct ChangeDraft {
  JobChange change;
  Draft job;
};

const FormField<ChangeDraft> change_fields[] = {
    {"name", [](const json& v, ChangeDraft& d) { return read_word(v, d.change.name.emplace()); }},
    {"comment", [](const json& v, ChangeDraft& d) { return read_word(v, d.change.comment.emplace(), 1'024); }},
    {"time_limit_s", [](const json& v, ChangeDraft& d) { return read_time_limit(v, d.change.time_limit.emplace()); }},
    {"max_run_cost",
     [](const json& v, ChangeDraft& d) -> Complaint {
       if (d.job.context.caller.family_only) return ReasonCode::not_from_job_elsewhere;
       auto complaint = read_max_run_cost(v, d.job.form.request);
       d.change.run_cost_max = d.job.form.request.home->run_cost_max;
       return complaint;
     }},
    {"pools", [](const json& v, ChangeDraft& d) { return read_texts(v, d.change.pools.emplace(), 256); }},
    {"begin_after_s", [](const json& v, ChangeDraft& d) { return read_seconds(v, d.change.begin_in.emplace()); }},
    {"dependencies",
     [](const json& v, ChangeDraft& d) {
       auto complaint = read_dependencies(v, d.job);
       d.change.dependencies = d.job.form.request.dependencies;
       return complaint;
     }},
};

Complaint read_passed_options(const json& value, Draft& draft) {
  OptionTexts texts;
  auto complaint = read_map(value, texts);
  if (texts.contains("setup") && texts.at("setup").size() > setup_bytes_max)
    return {ReasonCode::setup_too_long, {{"most_bytes", setup_bytes_max}}};
  if (texts.contains("port") && streams::port_names_in(texts.at("port")).empty())
    return {ReasonCode::port_names_invalid, {{"detail", texts.at("port")}}};
  draft.form.payload.passed_through = passed_options_in(std::move(texts));
  return complaint;
}

// A job that runs again after its own error may also do so after its node has failed.
Complaint read_retries(const json& value, JobRequest& request) {
  auto complaint = read_count(value, request.retries.allowed, Retries::most);
  request.requeue = request.requeue || request.retries.allowed > 0;
  return complaint;
}

const FormField<Draft> job_fields[] = {
    {"name", [](const json& v, Draft& d) { return read_word(v, d.form.request.name); }},
    {"user", read_user},
    {"resources", [](const json& v, Draft& d) { return read_form(v, d.form.request.resources, resource_fields); }},
    {"placement", [](const json& v, Draft& d) { return read_form(v, d.form.request.wishes, wish_fields); }},
    {"cancel_at_deadline", [](const json& v, Draft& d) { return read_flag(v, d.cancels_at_deadline); }},
    {"max_cost", [](const json& v, Draft& d) { return read_max_cost(v, d.form.request); }},
    {"max_run_cost", [](const json& v, Draft& d) { return read_max_run_cost(v, d.form.request); }},
    {"on_partition",
     [](const json& v, Draft& d) {
       return read_choice(v, d.form.request.on_partition, {OnPartition::wait, OnPartition::rerun});
     }},
    {"lease_s", [](const json& v, Draft& d) { return read_time_limit(v, d.form.request.lease); }},
    {"requeue", [](const json& v, Draft& d) { return read_flag(v, d.form.request.requeue); }},
    {"retries", [](const json& v, Draft& d) { return read_retries(v, d.form.request); }},
    {"reclaimable", [](const json& v, Draft& d) { return read_flag(v, d.form.request.reclaimable.wished); }},
    {"least_notice_s",
     [](const json& v, Draft& d) { return read_seconds(v, d.form.request.reclaimable.least_notice); }},
    {"checkpoint", [](const json& v, Draft& d) { return read_inner_folder(v, d.form.request.checkpoint); }},
    {"output_datasets", read_output_datasets},
    {"dependencies", read_dependencies},
    {"begin_after_s", [](const json& v, Draft& d) { return read_seconds(v, d.form.request.begin_after); }},
    {"array", read_array},
    {"service", [](const json&, Draft& d) { return d.is_service = true, Complaint(); }},  // it needs all other fields
    {"as_guest", [](const json& v, Draft& d) { return read_flag(v, d.form.as_guest); }},
    {"held", [](const json& v, Draft& d) { return read_flag(v, d.form.held); }},
    {"idempotency_key",
     [](const json& v, Draft& d) { return read_word(v, d.form.idempotency_key, idempotency_key_bytes_max); }},
    {"script", [](const json& v, Draft& d) { return read_text(v, d.form.payload.script, long_text_bytes_max); }},
    {"script_base64", [](const json& v, Draft& d) { return read_script_base64(v, d.form.payload.script); }},
    {"arguments", [](const json& v, Draft& d) { return read_texts(v, d.form.payload.arguments, 128u << 10); }},
    {"environment", [](const json& v, Draft& d) { return read_map(v, d.form.payload.environment); }},
    {"variants", [](const json& v, Draft& d) { return read_variants(v, d.form); }},
    {"inputs", read_inputs},
    {"volumes", [](const json& v, Draft& d) { return read_volumes(v, d.form.request.volumes); }},
    {"workspace", [](const json& v, Draft& d) { return read_home_volume(v, workspace_prefix, d); }},
    {"workspace_copy", [](const json& v, Draft& d) { return read_home_volume(v, workspace_copy_prefix, d); }},
    {"folder", [](const json& v, Draft& d) { return read_form(v, d, folder_fields); }},
    {"mounts", [](const json& v, Draft& d) { return read_mounts(v, d.form.request); }},
    {"remote", [](const json& v, Draft& d) { return read_flag(v, home_of(d).is_remote); }},
    {"needs", [](const json& v, Draft& d) { return read_form(v, d.form.needs, need_fields); }},
    {"workdir", [](const json& v, Draft& d) { return read_text(v, d.form.payload.workdir); }},
    {"outputs", [](const json& v, Draft& d) { return read_texts(v, d.form.payload.outputs); }},
    {"changes_only", [](const json& v, Draft& d) { return read_flag(v, d.form.payload.changes_only); }},
    {"stdout_path", [](const json& v, Draft& d) { return read_text(v, d.form.payload.stdout_path); }},
    {"stderr_path", [](const json& v, Draft& d) { return read_text(v, d.form.payload.stderr_path); }},
    {"passed_through", read_passed_options},
    {"remarks", [](const json& v, Draft& d) { return read_remarks(v, d.form.remarks.emplace()); }},
};

// To submit the array again: its record forgets the tasks that have left it. Each task's record holds this text too.
void keep_array_text(Draft& draft) {
  constexpr std::size_t bytes_max = 256;
  const auto& text = draft.array_text;
  if (!text.empty() && text.size() <= bytes_max && text.find('\n') == std::string::npos)
    home_of(draft).options.edit().array = text;
}

bool names_time_limit(const json& value) {
  if (!value.is_object() || !value.contains("resources")) return false;
  const auto& resources = value["resources"];
  return resources.is_object() && resources.contains("time_limit_s") && !resources["time_limit_s"].is_null();
}

Complaint check(const JobForm& form) {
  const auto& resources = form.request.resources;
  if (form.payload.script.empty() && form.payload.arguments.empty()) {
    return ReasonCode::nothing_to_run;
  }
  const bool names_files = (!form.payload.inputs.empty() && !form.request.home->is_remote) ||
                           !form.payload.outputs.empty() || !form.request.checkpoint.empty();
  if (form.request.home->has_folder() && names_files) return in_field("folder", ReasonCode::must_be_without_files);
  if (resources.nodes == 0) return in_field("resources.nodes", ReasonCode::must_be_positive);
  if (resources.per_node.cores == 0 && resources.per_node.accelerators == 0 && resources.pflops == 0) {
    return ReasonCode::no_resources;
  }
  return {};
}

}  // namespace

Result<JobForm> read_job(const json& value, const JobFormContext& context) {
  Draft draft{.form = {}, .context = context};
  draft.form.request.user = context.caller.user;
  auto complaint = read_form(value, draft, job_fields);
  if (complaint.empty()) complaint = check(draft.form);
  if (complaint.empty()) complaint = complete_variants(draft.form);
  draft.form.names_time_limit = names_time_limit(value);
  if (complaint.empty() && draft.cancels_at_deadline)
    complaint = cancel_at_deadline(draft.form.request, draft.form.names_time_limit);
  if (complaint.empty() && draft.is_service) complaint = make_service(value, draft.form);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  if (!draft.form.request.checkpoint.empty()) draft.form.payload.changes_only = false;  // it is a later run's input
  complete_job(draft.form, draft.array_step);
  keep_array_text(draft);
  return std::move(draft.form);
}

Result<JobForm> parse_job(std::string_view text, const JobFormContext& context) {
  const auto value = json::parse(text, nullptr, false);
  if (value.is_discarded()) return usage_error(ReasonCode::not_json);
  return read_job(value, context);
}

Result<JobChange> parse_change(std::string_view text, const JobFormContext& context) {
  const auto value = json::parse(text, nullptr, false);
  if (value.is_discarded()) return usage_error(ReasonCode::not_json);
  ChangeDraft draft{.change = {}, .job = {.form = {}, .context = context}};
  if (auto complaint = read_form(value, draft, change_fields); !complaint.empty())
    return wrong_body(std::move(complaint));
  return std::move(draft.change);
}

std::vector<std::string> job_field_names() {
  std::vector<std::string> names;
  for (const auto& field : job_fields) names.emplace_back(field.name);
  return names;
}

Result<JobName> read_job_name(std::string_view text, const SiteName& here) {
  const bool numeric = !text.empty() && text.find_first_not_of("0123456789_") == std::string_view::npos;
  return parse_job_name(numeric ? here.value + "-" + std::string(text) : std::string(text));
}

}  // namespace hansa::gateway
