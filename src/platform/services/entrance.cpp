#include "src/platform/services/entrance.hpp"

#include "hansa/types/service.hpp"
#include "messages/services.hpp"
#include "messages/streams.hpp"

namespace hansa::serving {

using namespace std::chrono_literals;

void Entrance::connect(const ServiceName& service, AnswerTo<ReplicaStream> reply) {
  requests_.emplace(++last_request_, Request{service, std::move(reply)});
  try_next(around_.clock().instant, last_request_);
}

// A replica that will end soon is chosen last, since its end would cut the request. Equally busy replicas take turns.
Replica* Entrance::choose(Instant now, const Request& request) {
  const auto service = services_.find(request.service);
  if (service == services_.end()) return nullptr;
  const auto rank = [now](const Replica& each) {
    const bool ends_soon = each.has_notice() || (each.is_leaving && each.ends < now + 2min);
    return std::tuple(each.job.state == "UNKNOWN", ends_soon, each.open_requests(), each.last_turn);
  };
  Replica* best = nullptr;
  for (auto& [number, version] : service->second.versions) {
    for (auto& [id, replica] : version.replicas) {
      if (!replica.takes_requests() || request.tried.contains(id)) continue;
      if (best == nullptr || rank(replica) < rank(*best)) best = &replica;
    }
  }
  return best;
}

void Entrance::try_next(Instant now, std::uint64_t number) {
  auto& request = requests_.at(number);
  auto* replica = choose(now, request);
  if (replica == nullptr) return request.opening.empty() ? refuse(number) : void();
  const auto id = replica->job.id;
  replica->last_turn = ++turns_;
  request.tried.insert(id);
  request.opening[id] = replica->place;
  request.last_try = now;
  around_.streams.connect(submitter_of(*replica->job.request), replica->name(), service_port,
                          [post = post_, number, id](Result<PortStream> stream) {
                            post([number, id, told = std::make_shared<Result<PortStream>>(std::move(stream))](
                                     Entrance& self) { self.opened(number, id, std::move(*told)); });
                          });
}

void Entrance::opened(std::uint64_t number, const JobId& replica, Result<PortStream> stream) {
  const auto found = requests_.find(number);
  if (found == requests_.end()) return;  // the request has been answered already
  auto& request = found->second;
  const auto service = services_.find(request.service);
  auto place = std::exchange(request.opening[replica], {});
  request.opening.erase(replica);
  if (stream && service != services_.end()) {
    const auto count = [traffic = service->second.traffic](const ServedRequest& served) { traffic->count(served); };
    request.reply(ReplicaStream{std::move(*stream), std::move(place), count});
    return (void)requests_.erase(found);
  }
  const auto now = around_.clock().instant;
  const auto why = stream ? Reason() : reason_of(stream.error());
  auto* failed = service != services_.end() ? service->second.find(replica) : nullptr;
  request.met_full_replica = request.met_full_replica || why.code == ReasonCode::stream_too_many;
  if (failed != nullptr && why.code != ReasonCode::stream_too_many) failed->health.doubt(now, why);
  try_next(now, number);
}

void Entrance::refuse(std::uint64_t number) {
  const auto request = std::move(requests_.extract(number).mapped());
  const auto service = services_.find(request.service);
  if (service == services_.end()) return request.reply(unreachable(ReasonCode::service_closed));
  service->second.traffic->count({.has_failed = true});
  request.reply(request.met_full_replica ? overloaded(ReasonCode::service_overloaded)
                                         : unreachable(ReasonCode::service_not_ready));
}

// Try another replica after a second: a host that has just gone silent would keep the request waiting for 30 s.
bool Entrance::tick(Instant now) {
  std::vector<std::uint64_t> slow;
  for (const auto& [number, request] : requests_) {
    if (now > request.last_try + 1s) slow.push_back(number);
  }
  for (const auto number : slow) try_next(now, number);
  return !requests_.empty();
}

}  // namespace hansa::serving
