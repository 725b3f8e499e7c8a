#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "messages/federation.hpp"
#include "messages/history.hpp"
#include "messages/limits.hpp"
#include "messages/requests.hpp"
#include "protocol/wire/codec.hpp"
#include "src/api/json/csv.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_views.hpp"
#include "src/gateway/money/billing_figures.hpp"
#include "src/gateway/money/hidden_prices.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/gateway/site/figures_text.hpp"
#include "src/gateway/site/openapi_text.hpp"

namespace hansa::gateway {
namespace {

HttpResponse show_acknowledged(const Acknowledged& done) {
  nlohmann::ordered_json answer{{"acknowledged", true}};
  if (done.cancelled_window.planned()) answer["cancelled_window"] = maintenance_json(done.cancelled_window);
  return {.body = to_text(answer)};
}

const FormField<Maintenance> drain_fields[] = {
    {"at_ms", [](const json& v, Maintenance& m) { return read_moment(v, m.from.unix_ms); }},
    {"until_ms", [](const json& v, Maintenance& m) { return read_moment(v, m.until.unix_ms); }},
    {"reason", [](const json& v, Maintenance& m) { return read_operators_reason(v, m.reason); }},
};

// Without a body the site is drained at once.
Result<Maintenance> read_drain(const std::string& body) {
  Maintenance maintenance;
  if (body.empty()) return maintenance;
  const auto value = json::parse(body, nullptr, false);
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, maintenance, drain_fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  return maintenance;
}

const FormField<ActOnSite> reclaim_fields[] = {
    {"pool", [](const json& v, ActOnSite& order) { return read_word(v, order.pool, 256); }},
    {"pause_s", [](const json& v, ActOnSite& order) { return read_seconds(v, order.pause); }},
};

HttpResponse show_reclaimed(const Reclaimed& answer) {
  return {
      .body = to_text(
          {{"runs", answer.runs}, {"free_at", time_json(answer.free_at)}, {"lends_at", time_json(answer.lends_at)}})};
}

void act(const RouteContext& context, const HttpRequest& request, const Result<ActOnSite>& call, Respond respond) {
  if (!call) return respond(problem(call.error()));
  context.handler.call(request.caller, *call, answering<Acknowledged>(std::move(respond), show_acknowledged));
}

HttpResponse show_forgotten(const Forgotten& forgotten) {
  return {.body = to_text({{"jobs_given_up", forgotten.jobs_given_up},
                           {"runs_perhaps_alive", forgotten.runs_perhaps_alive},
                           {"runs_let_go", forgotten.runs_let_go},
                           {"may_return", forgotten.may_return}})};
}

// A site that is degraded still serves; one that is not ready says why.
HttpResponse show_readiness(bool tells_why, const SiteStatus& status) {
  if (status.ready) return {.content_type = "text/plain", .body = status.degraded ? "degraded\n" : "ready\n"};
  Reason why{ReasonCode::site_not_ready, {{"site", status.site.value}}};
  if (tells_why && !status.problem.empty()) why.values.emplace_back("why", status.problem);
  return problem(503, "unreachable", why);
}

// The sums name nobody, but they include what all organisations have paid.
bool sees_spending(const Caller& caller) {
  return caller.is_operator || caller.reads_only;
}

}  // namespace

void list_sites(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto render = [is_customer = is_platform_user(request.caller.user),
                       titles = context.page.region_titles](const SiteList& list) {
    auto shown = site_list_json(list);
    if (!titles.empty()) shown["region_titles"] = titles;
    if (is_customer) {
      for (auto& site : shown["sites"]) site.erase("contact");
    }
    return HttpResponse{.body = to_text(shown)};
  };
  context.handler.call(request.caller, ListSites{}, answering<SiteList>(std::move(respond), render));
}

void list_capacity(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto render = [caller = request.caller](const SiteList& list) {
    auto shown = capacity_json(list);
    note_hidden_prices(caller, "pools", "price_per_unit_hour", shown);
    return HttpResponse{.body = to_text(shown)};
  };
  context.handler.call(request.caller, ListSites{}, answering<SiteList>(std::move(respond), render));
}

void get_capacity_history(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (!context.page.capacity_report) return respond(problem(not_found(ReasonCode::history_not_kept)));
  const auto text = [&](const char* name) { return std::string(request.parameter(name).value_or("")); };
  const auto format = request.parameter("format").value_or("json");
  if (format != "json" && format != "csv") return respond(bad_parameter("format", ReasonCode::report_format_invalid));
  auto report = context.page.capacity_report({.since = text("since"),
                                              .until = text("until"),
                                              .site = text("site"),
                                              .region = text("region"),
                                              .model = text("model"),
                                              .sees_spending = sees_spending(request.caller),
                                              .wants_csv = format == "csv"});
  if (!report) return respond(problem(report.error()));
  if (format == "json") return respond({.body = std::move(*report)});
  respond({.content_type = "text/csv; charset=utf-8", .body = std::string(excel_mark) + *report});
}

void get_status(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto render = [](const SiteStatus& status) { return HttpResponse{.body = to_text(status_json(status))}; };
  context.handler.call(request.caller, GetStatus{}, answering<SiteStatus>(std::move(respond), render));
}

void drain_site(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto maintenance = read_drain(request.body);
  const auto call = maintenance ? Result<ActOnSite>(ActOnSite{.act = SiteAct::drain, .maintenance = *maintenance})
                                : Result<ActOnSite>(maintenance.error());
  act(context, request, call, std::move(respond));
}

void resume_site(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  act(context, request, ActOnSite{.act = SiteAct::resume}, std::move(respond));
}

void reclaim_pool(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ActOnSite order{.act = SiteAct::reclaim, .pause = std::chrono::hours(1)};
  const auto value = json::parse(request.body, nullptr, false);
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, order, reclaim_fields);
  if (!complaint.empty()) return respond(problem(wrong_body(std::move(complaint))));
  context.handler.call(request.caller, order, answering<Reclaimed>(std::move(respond), show_reclaimed));
}

void forget_site(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto site = parse_site_name(arguments.front());
  if (!site) return respond(problem(site.error()));
  context.handler.call(
      request.caller,
      ActOnSite{.act = SiteAct::forget, .site = *site, .even_if_alive = is_set(request, "even_if_alive")},
      answering<Forgotten>(std::move(respond), show_forgotten));
}

void adopt_site(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto site = parse_site_name(arguments.front());
  if (!site) return respond(problem(site.error()));
  context.handler.call(request.caller, ActOnSite{.act = SiteAct::adopt, .site = *site},
                       answering<Acknowledged>(std::move(respond), show_acknowledged));
}

void entrust_site(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto site = parse_site_name(arguments.front());
  auto custodian = parse_site_name(request.parameter("custodian").value_or(""));
  if (!site) return respond(problem(site.error()));
  if (!custodian) return respond(bad_parameter("custodian", ReasonCode::must_be_custodian));
  context.handler.call(request.caller, ActOnSite{.act = SiteAct::entrust, .site = *site, .custodian = *custodian},
                       answering<Acknowledged>(std::move(respond), show_acknowledged));
}

// How the caller's folder and mounts get to this site.
static const char* way_of_files(const RouteContext& context, const Caller& caller) {
  if (!context.settle_home) return "none";
  if (caller.confined_to) return "inherited";
  JobRequest probe{.user = caller.user, .home = JobHome{.mounts = {Mount{}}}};
  ScriptNeeds needs;
  return context.settle_home(caller, probe, needs) ? "read" : "sent";
}

bool runs_jobs_as_caller(const RouteContext& context, const Caller& caller) {
  JobRequest probe{.user = caller.user};
  ScriptNeeds needs;
  return context.settle_home && context.settle_home(caller, probe, needs) && probe.home->runs_as_account;
}

void get_version(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  respond({.body = to_text({{"version", context.version},
                            {"site", context.site.value},
                            {"api", 1},
                            {"files", way_of_files(context, request.caller)},
                            {"runs_as_caller", runs_jobs_as_caller(context, request.caller)},
                            {"travel_needs_evidence", context.travel_needs_evidence},
                            {"travel_checks_misses", context.travel_checks_misses},
                            {"write_back_joins_only_tables", context.joins_only_tables},
                            {"withholds",
                             {{"variables", context.withholds != Withholding::nothing},
                              {"credentials", context.withholds == Withholding::credentials}}},
                            {"protocol", {{"oldest", spoken_versions.oldest}, {"newest", spoken_versions.newest}}},
                            {"limits",
                             {{"bundle_bytes_max", context.bundle_bytes_max},
                              {"folder_bytes_max", context.folder_bytes_max},
                              {"bundle_files_max", context.bundle_files_max},
                              {"array_tasks_max", context.array_tasks_max}}}})});
}

void get_openapi(const RouteContext&, HttpRequest, const PathArguments&, Respond respond) {
  respond({.body = std::string(openapi_text), .is_constant = true});
}

// A brain that does not answer takes only its own figures along: what the transport and the journal do is told.
void get_metrics(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  respond = with_billing_figures(context, request.caller, std::move(respond));
  auto others = context.handler.metrics() + context.own_metrics() +
                context.page.capacity_metrics(context.billing.in_metrics && sees_spending(request.caller));
  context.handler.call(request.caller, GetFigures{},
                       [respond = std::move(respond), others = std::move(others)](ApiReply reply) {
                         const auto* figures = reply ? std::get_if<SiteFigures>(&reply.value()) : nullptr;
                         respond({.content_type = "text/plain; version=0.0.4; charset=utf-8",
                                  .body = (figures ? figures_text(*figures) : std::string()) + others});
                       });
}

void get_healthz(const RouteContext&, HttpRequest, const PathArguments&, Respond respond) {
  respond({.content_type = "text/plain", .body = "ok\n"});
}

void get_readyz(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto render = std::bind_front(show_readiness, !context.page.faces_public);
  context.handler.call(request.caller, GetStatus{}, answering<SiteStatus>(std::move(respond), render));
}

}  // namespace hansa::gateway
