// POST /v1/jobs: one job as a JSON object, or many as JSON lines or {"jobs": […]}; all or none.
#include <nlohmann/json.hpp>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/old_sentences.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/volume_handler.hpp"
#include "messages/jobs.hpp"
#include "messages/notes.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "messages/services.hpp"
#include "protocol/wire/codec.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_cost.hpp"
#include "src/api/json/json_image.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_views.hpp"
#include "src/api/json/launch_labels.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/api/json/travel_wish.hpp"
#include "src/files/glob.hpp"
#include "src/files/stream_path.hpp"
#include "src/gateway/http/reading_budget.hpp"
#include "src/gateway/jobs/home_provisions.hpp"
#include "src/gateway/jobs/miss_rules.hpp"
#include "src/gateway/jobs/mount_rules.hpp"
#include "src/gateway/jobs/submission_size.hpp"
#include "src/gateway/jobs/workspace_copies.hpp"
#include "src/gateway/money/hidden_prices.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/image_fetch/image_access.hpp"
#include "src/platform/services/service_access.hpp"
#include "src/site/systems/published_systems.hpp"

namespace hansa::gateway {
namespace {

using nlohmann::json;

struct Parsed {
  std::vector<Submission> jobs;
  bool many = false;
  bool updates_service = false;                       // of the last job
  std::vector<std::string> notes;                     // of the last job
  std::map<std::string, Reason> unknown_datasets;     // warnings of all jobs, by their text
  std::map<std::string, std::vector<Volume>> images;  // a tag means the same for all jobs
};

// What the key of the request makes of the key of its `index`th job: its own, or one derived.
std::string key_of(const std::string& own, const HttpRequest& request, bool many, std::size_t index) {
  if (!own.empty() || request.idempotency_key.empty()) return own;
  return many ? request.idempotency_key + '/' + std::to_string(index) : request.idempotency_key;
}

// Found out only when the job has run, such a pattern would cost it its outputs.
Status check_outputs(const JobPayload& payload) {
  for (const auto& pattern : payload.outputs) {
    if (const auto glob = staging::Glob::parse(pattern); !glob) return glob.error();
  }
  return success();
}

Status check_array(const ArraySpec& array, std::size_t tasks_max) {
  if (array.tasks.size() <= tasks_max) return success();
  return usage_error({ReasonCode::array_above_limit, {{"count", array.tasks.size()}, {"most", tasks_max}}});
}

Result<Submission> to_submission(JobForm form, const RouteContext& limits) {
  if (auto checked = check_script(form.payload, limits.script_bytes_max); !checked) return checked.error();
  if (auto checked = check_array(form.array, limits.array_tasks_max); !checked) return checked.error();
  if (auto checked = check_outputs(form.payload); !checked) return checked.error();
  if (staging::is_one_stream(form.request, form.payload)) form.payload.stderr_path.clear();
  if (auto checked = staging::check_stream_paths(form.request, form.payload); !checked) return checked.error();
  Submission submission{.array = std::move(form.array),
                        .held = form.held,
                        .names_time_limit = form.names_time_limit,
                        .idempotency_key = std::move(form.idempotency_key),
                        .needs = std::move(form.needs)};
  if (const auto& passed = form.payload.passed_through; passed.has("constraint"))
    submission.needs.features = feature_choices_in(passed.text("constraint"));
  if (form.request.home->has_folder()) form.payload.passed_through.returns_home = true;
  form.payload.passed_through.hands_on = form.request.hands_files_on();
  if (form.request.hands_files_on()) form.payload.passed_through.sent_from = handed_on_folder;
  auto payload = encode(form.payload);
  payload.shrink_to_fit();  // the encoder's spare room is more than a small job
  submission.payload = EncodedPayload(std::move(payload));
  submission.request = Shared<JobRequest>(std::move(form.request));
  if (auto checked = check_message(submission); !checked) return checked.error();
  return submission;
}

// What all jobs of a request are read with.
struct Reading {
  const HttpRequest& request;
  JobFormContext context;
  const RouteContext& limits;
  ReadingBudget& budget;
};

Status parse_within(ReadingBudget& budget, std::string_view text, json& into) {
  if (auto fits = budget.admit_json(text); !fits) return fits;
  into = json::parse(text, nullptr, false);
  return into.is_discarded() ? Status(usage_error(ReasonCode::not_json)) : success();
}

Status fetch_images(json& job, const Reading& reading, Parsed& parsed) {
  if (reading.limits.images == nullptr) return success();
  return replace_images(job, [&](const std::string& reference) -> Result<std::vector<Volume>> {
    if (parsed.images.contains(reference)) return parsed.images[reference];
    auto fetched =
        reading.limits.images->fetch(reading.request.caller, reference, is_set(reading.request, "test_only"));
    if (fetched) parsed.images[reference] = *fetched;
    return fetched;
  });
}

// A site that knows no images would run the job without one.
void require_able_hosts(JobRequest& request, const LaunchOptions& launch) {
  std::vector<std::string> images;
  for (const auto& volume : request.volumes) {
    if (volume.kind == VolumeKind::image) images.push_back(volume.name);
  }
  auto& labels = request.resources.labels;
  const auto is_ability = [](const std::string& label) { return label.starts_with(ability_prefix); };
  if (!images.empty()) labels.emplace(std::ranges::find_if(labels, is_ability), mounts_images_label);
  add_launch_labels(launch, images, labels);
}

// People of organisations have no files at this site that could tie a job to it. They could name any address for mail.
void limit_organisation_job(const PlatformAccess& access, JobForm& form, std::vector<std::string>& notes) {
  auto& request = form.request;
  form.needs.home = false;
  form.needs.paths.clear();
  // Python buffers what it prints to a file, so the log would stay empty and lose its end when the job is stopped.
  form.payload.environment.emplace("PYTHONUNBUFFERED", "1");
  if (access.separate_networks_only) request.wishes.host_labels.emplace_back(separate_network_label);
  if (access.isolating_hosts_only) request.wishes.host_labels.emplace_back(isolates_label);
  if (access.sandboxing_hosts_only) request.wishes.host_labels.emplace_back(sandbox_label);
  if (request.home->mail_types.empty()) return;
  request.home.edit().mail_types.clear();
  notes.push_back(to_text(Reason(ReasonCode::not_for_organisations, {{"what", "--mail-type"}})));
}

// An update that names no number of replicas keeps the service's.
Status settle_service(const PlatformAccess& access, const Caller& caller, JobForm& form, Parsed& parsed) {
  if (!is_of_service(form.request)) return success();
  if (access.services == nullptr || access.url.empty()) return refusal(ReasonCode::services_unavailable);
  const auto running = access.services->may_submit(caller, form.request);
  if (!running) return running.error();
  parsed.updates_service = *running > 0;
  if (form.array.parallel_max == 0) form.array.parallel_max = std::max(*running, 1U);
  return success();
}

// These notes go into the answer as warnings with a code, which the command, Python and the page all show.
void take_dataset_warnings(Parsed& parsed) {
  constexpr std::size_t warnings_max = 32;
  std::erase_if(parsed.notes, [&](const std::string& note) {
    auto warning = recognised(note, notes_messages);
    if (warning.code != ReasonCode::dataset_unknown) return false;
    if (parsed.unknown_datasets.size() < warnings_max) parsed.unknown_datasets.emplace(note, std::move(warning));
    return true;
  });
}

Status add_job(json& value, const Reading& reading, Parsed& parsed) {
  if (auto fetched = fetch_images(value, reading, parsed); !fetched) return fetched;
  auto form = read_job(value, reading.context);
  if (!form) return form.error();
  if (auto settled = settle_service(reading.limits.platform, reading.request.caller, *form, parsed); !settled)
    return settled;
  require_able_hosts(form->request, form->payload.passed_through);
  form->idempotency_key = key_of(form->idempotency_key, reading.request, parsed.many, parsed.jobs.size());
  if (auto inherited = inherit_mounts(reading.request.caller, *form); !inherited) return inherited;
  if (auto settled = settle_workspace_copy(*form); !settled) return settled;
  if (reading.limits.settle_home) {
    auto notes = reading.limits.settle_home(reading.request.caller, form->request, form->needs);
    if (!notes) return notes.error();
    parsed.notes = std::move(*notes);
  } else if (form->request.home->mounts_files() || form->request.home->is_remote) {
    return refusal(ReasonCode::mounts_need_account);
  } else if (form->request.home->has_folder()) {
    form->request.home.edit().folder.clear();
    form->request.bundle_bytes = 0;
  }
  if (form->as_guest) {
    auto& home = form->request.home.edit();
    home.family_only = true;
    home.runs_as_account = home.in_place = false;
  }
  if (is_platform_user(form->request.user)) limit_organisation_job(reading.limits.platform, *form, parsed.notes);
  settle_software(value.contains("needs") && value["needs"].contains("modules"), *form);
  // What a job at another site passes on has left home already.
  if (!reading.request.caller.family_only)
    settle_secrets(reading.limits.withholds, form->payload, form->request, form->needs);
  settle_misses(reading.limits.travel_checks_misses, *form);
  settle_programs(reading.limits.travel_needs_evidence, *form);
  if (const auto* home = reading.limits.provider)
    settle_provisions(reading.context.site, *home, reading.limits.travel_needs_evidence, *form);
  settle_travel(reading.context.site, reading.limits.travel_on_request, *form);
  if (auto settled = settle_mounts(reading.context.site, *form); !settled) return settled;
  // Only now: the sites that a data set may go to are no wish of the job to travel.
  if (auto* volumes = reading.limits.volumes) {
    const auto notes = volumes->settle(reading.request.caller, form->request, is_set(reading.request, "test_only"));
    if (!notes) return notes.error();
    parsed.notes.insert(parsed.notes.end(), notes->begin(), notes->end());
  }
  if (const auto* systems = reading.limits.systems) systems->add_to(form->request, form->payload, form->needs);
  if (form->remarks) {
    form->remarks->lines.insert(form->remarks->lines.end(), parsed.notes.begin(), parsed.notes.end());
    keep_remarks(*form->remarks, form->request);
  }
  take_dataset_warnings(parsed);
  auto submission = to_submission(std::move(*form), reading.limits);
  if (!submission) return submission.error();
  if (auto kept = reading.budget.keep(*submission); !kept) return kept;
  parsed.jobs.push_back(std::move(*submission));
  return success();
}

Error at_job(std::size_t number, const Error& error) {
  return make_error(error.kind, {ReasonCode::in_job, {{"job", number}, {"why", reason_of(error)}}});
}

Error too_many(const Reading& reading) {
  return usage_error({ReasonCode::jobs_per_request, {{"most", reading.limits.submissions_per_request_max}}});
}

Result<Parsed> parse_lines(const Reading& reading) {
  Parsed parsed{.many = true};
  std::string_view rest = reading.request.body;
  const std::size_t lines = std::ranges::count(rest, '\n') + 1;
  parsed.jobs.reserve(std::min<std::size_t>(lines, reading.limits.submissions_per_request_max));
  while (!rest.empty()) {
    const auto end = rest.find('\n');
    const auto line = rest.substr(0, end);
    rest = end == std::string_view::npos ? std::string_view{} : rest.substr(end + 1);
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    if (parsed.jobs.size() == reading.limits.submissions_per_request_max) return too_many(reading);
    json value;
    auto added = parse_within(reading.budget, line, value);
    if (added) added = add_job(value, reading, parsed);
    if (!added) return at_job(parsed.jobs.size() + 1, added.error());
  }
  if (parsed.jobs.empty()) return usage_error(ReasonCode::request_without_job);
  return parsed;
}

Result<Parsed> parse_list(json& list, const Reading& reading) {
  Parsed parsed{.many = true};
  if (!list.is_array() || list.empty()) return usage_error(in_field("jobs", ReasonCode::must_list_jobs));
  if (list.size() > reading.limits.submissions_per_request_max) return too_many(reading);
  parsed.jobs.reserve(list.size());
  for (auto& value : list) {
    if (auto added = add_job(value, reading, parsed); !added) return at_job(parsed.jobs.size() + 1, added.error());
  }
  return parsed;
}

Result<Parsed> parse_body(const Reading& reading) {
  if (reading.request.content_type.starts_with("application/x-ndjson")) return parse_lines(reading);
  json value;
  if (auto read = parse_within(reading.budget, reading.request.body, value); !read) return read.error();
  if (value.is_object() && value.contains("jobs")) {
    if (value.size() != 1) return usage_error(ReasonCode::only_jobs_read);
    return parse_list(value["jobs"], reading);
  }
  Parsed parsed;
  if (auto added = add_job(value, reading, parsed); !added) return added.error();
  return parsed;
}

Result<Parsed> parse_submissions(const RouteContext& context, const HttpRequest& request) {
  ReadingBudget budget(request.body.size(), context.request_memory_bytes);
  return parse_body({.request = request,
                     .context = {.site = context.site, .store = context.store, .caller = request.caller},
                     .limits = context,
                     .budget = budget});
}

// What the site decided about a single job's account and folder.
std::string with_home(const std::string& text, const SiteName& site, const JobRequest& request,
                      const std::vector<std::string>& notes) {
  const auto& home = *request.home;
  const auto secrets = secrets_warning(request, site);
  const auto verdict = verdict_on(request, site);
  if (notes.empty() && secrets.empty() && !home.has_users_files() && !verdict.needs_met) return text;
  auto answer = nlohmann::ordered_json::parse(text);
  if (!notes.empty()) answer["notes"] = notes;
  if (home.is_remote) answer["remote"] = true;
  if (!secrets.empty()) answer["secrets"] = secrets;
  if (!home.options->secret_named.empty() && !verdict.home_only) answer["may_lack_secret"] = true;
  if (verdict.needs_met) answer["needs_met"] = verdict.home_only ? "at_home" : "everywhere";
  if (home.has_folder()) {
    answer["folder"] = {
        {"in_place", home.in_place}, {"travels", home.folder_travels()}, {"home_only", verdict.home_only}};
  }
  return to_text(answer);
}

std::string with_host_warnings(const std::string& text, const std::map<std::string, Reason>& warnings) {
  if (warnings.empty()) return text;
  auto answer = nlohmann::ordered_json::parse(text);
  for (const auto& [sentence, warning] : warnings)
    answer["host_warnings"].push_back(
        {{"text", sentence}, {"code", to_word(warning.code)}, {"values", reason_values_json(warning)}});
  return to_text(answer);
}

std::string with_address(const std::string& text, const std::string& url, const JobRequest& request, bool is_update) {
  if (!is_of_service(request)) return text;
  auto answer = nlohmann::ordered_json::parse(text);
  answer["address"] = url + service_of(request).path();
  answer["is_update"] = is_update;
  return to_text(answer);
}

void quote(const RouteContext& context, const Caller& caller, Parsed parsed, Respond respond) {
  if (parsed.jobs.size() != 1) return respond(bad_parameter("test_only", ReasonCode::one_quote_at_once));
  const auto replicas = is_of_service(*parsed.jobs.front().request) ? parsed.jobs.front().array.parallel_max : 0;
  const auto render = [caller, replicas, services = context.platform.services](const Quote& answer) {
    auto shown = quote_json(answer);
    if (const auto day = replicas > 0 ? services->cost_of_day(answer, replicas) : std::nullopt)
      shown["day_cost"] = {{"amount", format_amount(day->amount)}, {"currency", day->currency}};
    note_hidden_prices(caller, "quotes", "price_per_hour", shown);
    return HttpResponse{.body = to_text(shown)};
  };
  context.handler.call(caller, QuoteJob{std::move(parsed.jobs.front().request), std::move(parsed.jobs.front().needs)},
                       answering<Quote>(std::move(respond), render));
}

}  // namespace

Result<Submission> read_submission(const RouteContext& context, const HttpRequest& request) {
  auto parsed = parse_submissions(context, request);
  if (!parsed) return parsed.error();
  return std::move(parsed->jobs.front());
}

void submit_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (request.idempotency_key.size() > idempotency_key_bytes_max) {
    return respond(
        bad_parameter("Idempotency-Key", {ReasonCode::must_be_shorter, {{"most", idempotency_key_bytes_max}}}));
  }
  auto parsed = parse_submissions(context, request);
  if (!parsed) return respond(problem(parsed.error()));
  if (is_set(request, "test_only")) return quote(context, request.caller, std::move(*parsed), std::move(respond));
  const auto render = [site = context.site, url = context.platform.url, many = parsed->many, notes = parsed->notes,
                       is_update = parsed->updates_service,
                       warnings = parsed->unknown_datasets](const Submitted& answer) {
    auto text = submitted_text(site, answer, many);
    if (!many)
      text = with_address(with_home(with_budget(text, answer), site, *answer.request, notes), url, *answer.request,
                          is_update);
    return HttpResponse{.status = 201, .body = with_host_warnings(text, warnings)};
  };
  context.handler.call(request.caller, SubmitJobs{std::move(parsed->jobs)},
                       answering<Submitted>(std::move(respond), render));
}

}  // namespace hansa::gateway
