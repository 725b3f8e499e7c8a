#include "src/platform/services/services.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/job_rights.hpp"
#include "messages/services.hpp"
#include "messages/sign_in.hpp"
#include "src/api/json/json_common.hpp"
#include "src/platform/services/costs.hpp"
#include "src/platform/services/service_json.hpp"
#include "src/platform/services/supervisor.hpp"

namespace hansa::serving {
namespace {

using nlohmann::ordered_json;

// Whether the caller may act on any of the service's arrays. After an update, those can have different submitters.
bool has_a_say(const Caller& caller, const std::vector<RunIndex::ServiceArray>& arrays) {
  return std::ranges::any_of(arrays, [&](const auto& each) { return speaks_for(caller, each.id, *each.request); });
}

ordered_json key_json(const ServiceKey& key) {
  return {{"id", key.id},
          {"service", key.service.name},
          {"name", key.name},
          {"user", key.maker},
          {"created", gateway::time_json(key.created)},
          {"expires", gateway::time_json(key.expires)}};
}

AdapterTimeout within(std::chrono::seconds time) {
  return {time, unreachable(ReasonCode::service_not_ready)};
}

}  // namespace

Services::Services(Surroundings around)
    : around_(std::move(around)),
      adapter_(around_.adapters,
               {.name = "services",
                .make_state =
                    [this] {
                      return std::make_unique<Supervisor>(around_, [this](std::function<void(Entrance&)> step) {
                        adapter_.tell([step = std::move(step)](Supervisor& state) { step(state.entrance()); });
                      });
                    },
                .tick_every = std::chrono::milliseconds(100)}) {}

void Services::look() const {
  adapter_.tell([](Supervisor& state) { state.look_at_arrays(); });
}

Result<OpenedService> Services::open_with(std::string_view key) const {
  const auto found = keys_.find(key);
  if (!found) return found.error();
  if (const auto restored = around_.in_doubt_before(); restored.known() && found->created < restored)
    return unreachable(ReasonCode::revocations_awaited);
  if (around_.is_suspended(found->maker)) return unreachable(ReasonCode::service_closed);
  return OpenedService{found->service, found->id};
}

// During an update the newest version decides, so that an origin can be taken away at once.
bool Services::allows_origin(std::string_view target, std::string_view origin) const {
  std::map<ServiceName, Shared<JobRequest>> newest;
  for (const auto& array : around_.jobs.service_arrays()) {
    if (auto service = service_of(*array.request); service.holds(target)) newest[std::move(service)] = array.request;
  }
  return std::ranges::any_of(newest, [&](const auto& each) {
    return std::ranges::contains(each.second->home->options->allowed_origins, origin);
  });
}

void Services::connect(const ServiceName& service, const RequestKind& kind, AnswerTo<ReplicaStream> answer) {
  adapter_.ask<ReplicaStream>(
      within(std::chrono::seconds(60)),
      [service, kind](Supervisor* state, AnswerTo<ReplicaStream> reply) {
        state->entrance().connect(service, kind, std::move(reply));
      },
      std::move(answer));
}

std::vector<RunIndex::ServiceArray> Services::arrays_of(const ServiceName& service) const {
  auto arrays = around_.jobs.service_arrays();
  std::erase_if(arrays, [&](const auto& each) { return service_of(*each.request) != service; });
  return arrays;
}

// Refuses a name for which a colleague still has keys: keys outlive a service, and would open the new one too.
Result<std::uint32_t> Services::may_submit(const Caller& caller, const JobRequest& request) const {
  if (caller.job.number != 0) return refusal(ReasonCode::service_not_from_job);
  const auto& name = request.home->options->service;
  const auto arrays = arrays_of(service_of(caller, name));
  if (has_a_say(caller, arrays)) return arrays.back().replicas;
  if (arrays.empty() && !keys_.has_keys_of_others(caller, service_of(caller, name))) return 0U;
  return refusal({ReasonCode::service_of_colleague, {{"service", name}}});
}

Result<std::vector<JobName>> Services::arrays_of(const Caller& caller, const std::string& name) const {
  const auto arrays = arrays_of(service_of(caller, name));
  if (!has_a_say(caller, arrays)) return not_found({ReasonCode::service_not_found, {{"service", name.substr(0, 64)}}});
  std::vector<JobName> names;
  names.reserve(arrays.size());
  for (const auto& array : arrays) names.push_back({around_.site, array.id.number});
  return names;
}

void Services::list(const Caller& caller, AnswerTo<std::string> answer) {
  const auto question = [this, caller](Supervisor* state, const AnswerTo<std::string>& reply) {
    state->look_at_arrays();
    auto shown = ordered_json::array();
    for (const auto& [name, service] : state->services()) {
      std::vector<RunIndex::ServiceArray> arrays;
      for (const auto& [number, version] : service.versions) arrays.push_back(version.array);
      if (!has_a_say(caller, arrays)) continue;
      shown.push_back(service_json(name, service, around_));
      shown.back()["is_own"] = name == service_of(caller, name.name);
    }
    reply(gateway::to_text({{"services", std::move(shown)}}));
  };
  adapter_.ask<std::string>(within(std::chrono::seconds(30)), question, std::move(answer));
}

std::optional<Money> Services::cost_of_day(const Quote& quote, std::uint32_t replicas) const {
  return serving::cost_of_day(quote, replicas);
}

Result<ordered_json> Services::create_key(const Caller& caller, const NewServiceKey& key) {
  const auto arrays = arrays_of(caller, key.service);
  const auto created = arrays ? keys_.create(caller, key) : arrays.error();
  if (!created) return created.error();
  auto shown = key_json(created->first);
  shown["address"] = around_.url + created->first.service.path();
  shown["key"] = created->second;
  return shown;
}

ordered_json Services::list_keys(const Caller& caller) const {
  auto shown = ordered_json::array();
  for (const auto& key : keys_.list(caller)) shown.push_back(key_json(key));
  return shown;
}

}  // namespace hansa::serving
