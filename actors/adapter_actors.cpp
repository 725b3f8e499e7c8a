#include "actors/adapter_actors.hpp"

#include "actors/failure.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/site/store/payload_lookup.hpp"

namespace hansa {
namespace {

// What the brain only names comes from the journal.
template <class Command>
void attach_payload(const SitePorts& ports, Command& command) {
  if constexpr (requires { command.payload; }) {
    const auto& run = command.run;
    const auto& store = *ports.store;
    const auto job = ports.directory->present_id(run.job);
    // No award brought an own run a payload. One that was spared has it without the environment, which a next run
    // needs.
    const bool is_own = ports.directory->origin_of(run) == ports.site;
    const bool is_of_job = job == run.job ? is_own : !std::is_same_v<Command, CollectOutputs>;
    auto payload = is_of_job ? payload_of_job(store, job) : payload_of_run(store, run);
    if (payload) command.payload = std::move(*payload);
  }
}

}  // namespace

BackendActor::BackendActor(caf::actor_config& config, SitePorts ports) : Actor(config), ports_(std::move(ports)) {
  set_exception_handler([](const std::exception_ptr& thrown) { return end_with("backend", thrown); });
}

caf::behavior BackendActor::make_behavior() {
  name_this_thread("backend actor");
  return {[this](DoBackend& message) {
    for (auto& command : message.commands) perform(command);
  }};
}

void BackendActor::perform(BackendCommand& command) const {
  std::visit([this](auto& content) { attach_payload(ports_, content); }, command);
  if (auto* start = std::get_if<StartRun>(&command); start != nullptr && !start->request->volumes.empty())
    start->volumes = ports_.staging->volumes()->staged(name_of_owner(start->origin, start->request->route->owner),
                                                       start->request->volumes);
  ports_.backend->perform(command);
}

StagingActor::StagingActor(caf::actor_config& config, SitePorts ports) : Actor(config), ports_(std::move(ports)) {
  set_exception_handler([](const std::exception_ptr& thrown) { return end_with("staging", thrown); });
}

caf::behavior StagingActor::make_behavior() {
  name_this_thread("staging actor");
  return {[this](DoStaging& message) {
    for (auto& command : message.commands) perform(command);
  }};
}

void StagingActor::perform(StagingCommand& command) const {
  std::visit([this](auto& content) { attach_payload(ports_, content); }, command);
  ports_.staging->perform(command);
}

}  // namespace hansa
