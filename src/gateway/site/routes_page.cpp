// The files of the web page, and what it reads through PageAccess.
#include <nlohmann/json.hpp>

#include "hansa/types/utf8.hpp"
#include "messages/allowed.hpp"
#include "messages/centres.hpp"
#include "messages/cluster.hpp"
#include "messages/config.hpp"
#include "messages/copies.hpp"
#include "messages/federation.hpp"
#include "messages/gateway.hpp"
#include "messages/joining.hpp"
#include "messages/link_causes.hpp"
#include "messages/notes.hpp"
#include "messages/policy.hpp"
#include "messages/requests.hpp"
#include "messages/restore.hpp"
#include "messages/site_files.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/api/json/json_script.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

const FormField<std::string> script_fields[] = {
    {"script", [](const json& v, std::string& script) { return read_text(v, script, long_text_bytes_max); }},
    {"script_base64", read_script_base64},
};

const char* type_of_file(std::string_view path) {
  if (path.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (path.ends_with(".css")) return "text/css; charset=utf-8";
  return path.ends_with(".svg") ? "image/svg+xml" : "text/html; charset=utf-8";
}

// Apart from its "options", the answer can be sent as the body of POST /v1/jobs.
HttpResponse show_source(const JobRequest& request, const JobPayload& source,
                         const decltype(PageAccess::options_of)& options_of) {
  nlohmann::ordered_json answer{
      {"script", shown_as_utf8(source.script)}, {"arguments", source.arguments}, {"environment", source.environment},
      {"inputs", manifest_json(source.inputs)}, {"workdir", source.workdir},     {"outputs", source.outputs}};
  add_script(answer, source.script);
  if (options_of) {
    auto& options = answer["options"] = nlohmann::ordered_json::array();
    for (const auto& [name, value] : options_of(request, source)) options.push_back({{"name", name}, {"value", value}});
  }
  return {.body = to_text(answer)};
}

}  // namespace

void get_page(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto file = context.page.files.find(request.path);
  if (file == context.page.files.end()) return respond(problem(not_found(ReasonCode::no_web_page)));
  respond({.content_type = type_of_file(request.path),
           .body = std::string(file->second),
           .is_constant = true,
           .has_inline_styles = request.path == "/terminal"});  // xterm.js needs inline styles
}

// These are about a site's setup, or are meant for the command.
static bool is_rare_on_page(ReasonId code) {
  const auto areas = {allowed_messages, config_messages,  joining_messages, link_causes_messages,
                      copies_messages,  restore_messages, policy_messages,  site_files_messages,
                      centres_messages, cluster_messages, notes_messages,   federation_messages};
  return std::ranges::any_of(areas, [&](const MessageArea& area) {
    return code >= area.first && static_cast<std::size_t>(code) < static_cast<std::size_t>(area.first) + area.count;
  });
}

void get_reasons(const RouteContext&, HttpRequest request, const PathArguments&, Respond respond) {
  const auto language = request.parameter("language").value_or("en");
  if (language != "en" && language != "zh")
    return respond(bad_parameter("language", {ReasonCode::must_be_one_of, {{"words", "en, zh"}}}));
  nlohmann::ordered_json::object_t sentences;  // by area, since similar sentences compress better side by side
  const bool only_common = request.parameter("common") == "true";
  for (const auto& entry : all_messages()) {
    const bool is_of_mail = entry.word.starts_with("mail_");
    if (!only_common || !(is_rare_on_page(entry.code) || is_of_mail))
      sentences.emplace_back(std::string(entry.word), language == "zh" ? entry.chinese : entry.english);
  }
  respond({.body = nlohmann::ordered_json(sentences).dump(), .is_constant = true});
}

void read_script(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto value = json::parse(request.body, nullptr, false);
  std::string script;
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, script, script_fields);
  if (!complaint.empty()) return respond(problem(wrong_body(std::move(complaint))));
  auto described = context.page.read_script(std::move(script));
  respond(described ? HttpResponse{.body = std::move(*described)} : problem(described.error()));
}

void get_source(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  auto source = context.page.source_of(request.caller, *job);
  if (!source) return respond(problem(source.error()));
  const auto options_of = is_set(request, "options") ? context.page.options_of : nullptr;
  const auto render = [payload = std::move(*source), options_of](const JobView& view) {
    return show_source(*view.request, payload, options_of);
  };
  context.handler.call(request.caller, GetJob{.job = *job}, answering<JobView>(std::move(respond), render));
}

void get_history(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  auto samples = nlohmann::ordered_json::array();
  for (const auto& each : context.page.load()) {
    samples.push_back({{"at", time_json(each.at)},
                       {"accelerators_busy", each.accelerators_busy},
                       {"cores_busy", each.cores_busy},
                       {"waiting", each.waiting}});
  }
  respond({.body = to_text({{"samples", std::move(samples)}})});
}

}  // namespace hansa::gateway
