#include "src/platform/services/service_json.hpp"

#include <nlohmann/json.hpp>

#include "messages/services.hpp"
#include "src/api/json/json_common.hpp"
#include "src/platform/services/costs.hpp"
#include "src/platform/services/plan.hpp"

namespace hansa::serving {
namespace {

using nlohmann::ordered_json;

ordered_json reason_json(const Reason& why) {
  return {{"text", hansa::to_text(why)}, {"code", to_word(why.code)}, {"values", gateway::reason_values_json(why)}};
}

const char* state_of(const Replica& replica) {
  if (replica.retired || replica.job.state == "COMPLETING") return "ending";
  if (replica.health.is_ready()) return "ready";
  if (replica.health.was_ready() || replica.job.state == "UNKNOWN") return "unhealthy";
  return replica.started ? "starting" : "waiting";
}

ordered_json replica_json(const Replica& replica, bool is_of_newest) {
  ordered_json shown{{"job", replica.job.id_text},
                     {"site", replica.job.host.value},
                     {"state", state_of(replica)},
                     {"open_requests", replica.open_requests()},
                     {"is_of_older_version", !is_of_newest}};
  const auto& why = replica.job.reason.empty() ? replica.health.problem() : replica.job.reason;
  if (!why.empty()) shown["reason"] = reason_json(why);
  return shown;
}

void add_problems(Instant now, const Version& version, std::vector<Reason>& problems) {
  if (const auto& view = version.view; view && view->reason.code != ReasonCode::array_task_limit)
    problems.push_back(view->next.empty() ? view->reason : view->next);
  if (version.is_failure_told)
    problems.push_back({ReasonCode::replica_failed, {{"job", version.last_failure}, {"why", version.last_cause}}});
  if (version.failures >= failures_until_pause) {
    const auto pause = std::chrono::ceil<std::chrono::seconds>(std::max(Duration{0}, version.next_start - now));
    problems.push_back({ReasonCode::service_start_fails,
                        {{"count", version.failures}, {"job", version.last_failure}, {"pause_s", Duration(pause)}}});
  }
  const auto unplaced = std::ranges::find_if(version.replicas, [](const auto& each) {
    const auto& job = each.second.job;
    return job.host.empty() && !job.reason.empty() && job.reason.code != ReasonCode::bidding;
  });
  if (unplaced == version.replicas.end()) return;
  problems.push_back(unplaced->second.lacks_money()
                         ? Reason(ReasonCode::service_money_gone)
                         : Reason(ReasonCode::replica_finds_no_site, {{"job", unplaced->second.job.id_text}}));
}

ordered_json keys_json(const Traffic& traffic) {
  auto shown = ordered_json::array();
  for (const auto& [id, counts] : traffic.counts_by_key())
    shown.push_back(
        {{"id", id}, {"requests", counts.requests}, {"errors", counts.errors}, {"refusals", counts.refusals}});
  return shown;
}

ordered_json problems_of(Instant now, const Service& service) {
  std::vector<Reason> problems;
  if (service.is_suspended) problems.emplace_back(ReasonCode::service_suspended);
  for (const auto& [number, version] : service.versions) add_problems(now, version, problems);
  if (service.newest().is_worse) problems.emplace_back(ReasonCode::update_answers_errors);
  if (service.room.is_lacking()) problems.emplace_back(ReasonCode::update_lacks_room);
  if (service.days_left.value_or(days_of_warning) < days_of_warning && service.count(&Replica::lacks_money) == 0)
    problems.emplace_back(ReasonCode::service_money_low);
  auto shown = ordered_json::array();
  for (const auto& problem : problems) {
    if (!problem.empty()) shown.push_back(reason_json(problem));
  }
  return shown;
}

}  // namespace

ordered_json service_json(const ServiceName& name, const Service& service, const Surroundings& around) {
  auto replicas = ordered_json::array();
  for (const auto& [number, version] : service.versions) {
    for (const auto& [id, replica] : version.replicas)
      replicas.push_back(replica_json(replica, &version == &service.newest()));
  }
  const bool is_updating = replicas.size() > service.newest().replicas.size();
  const auto& figures = service.traffic.counts();
  ordered_json shown{{"name", name.name},
                     {"user", service.request().user},
                     {"address", around.url + name.path()},
                     {"health_path", service.request().home->options->health_path},
                     {"job", format_job(around.site, service.newest().array.id)},
                     {"is_updating", is_updating},
                     {"replicas_wanted", service.newest().array.replicas},
                     {"replicas_ready", service.count(&Replica::takes_requests)},
                     {"replicas", std::move(replicas)},
                     {"requests", figures.requests},
                     {"errors", figures.errors},
                     {"refusals", figures.refusals},
                     {"keys", keys_json(service.traffic)},
                     {"problems", problems_of(around.clock().instant, service)}};
  if (const auto delay = service.traffic.delay()) shown["delay_s"] = seconds(*delay);
  if (const auto day = cost_of_day(service))
    shown["day_cost"] = {{"amount", format_amount(day->amount)}, {"currency", day->currency}};
  if (service.days_left) shown["days_left"] = *service.days_left;
  return shown;
}

}  // namespace hansa::serving
