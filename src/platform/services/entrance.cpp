#include "src/platform/services/entrance.hpp"

#include <ranges>

#include "hansa/types/service.hpp"
#include "messages/services.hpp"
#include "messages/streams.hpp"

namespace hansa::serving {

using namespace std::chrono_literals;

void Entrance::connect(const ServiceName& service, const RequestKind& kind, AnswerTo<ReplicaStream> reply) {
  requests_.emplace(++last_request_, Request{service, kind, std::move(reply)});
  try_next(around_.clock().instant, last_request_);
}

// Null unless the service is sticky, and the key's replica still serves.
static Replica* replica_kept_for(Instant now, Service& service, const RequestKind& kind) {
  const auto kept = service.replica_of_key.find(kind.key);
  auto* replica = kept != service.replica_of_key.end() ? service.find(kept->second) : nullptr;
  return replica != nullptr && service.request().home->options->is_sticky && replica->takes_requests() &&
                 !service.answers.is_avoided(now, kept->second, kind.route)
             ? replica
             : nullptr;
}

// A replica that will end soon is chosen late, since its end would cut the request. Equally busy replicas take turns.
Replica* Entrance::choose(Instant now, const Request& request) {
  const auto found = services_.find(request.service);
  if (found == services_.end()) return nullptr;
  auto& service = found->second;
  if (auto* kept = replica_kept_for(now, service, request.kind))
    return request.tried.contains(kept->job.id) ? nullptr : kept;
  const auto rank = [&](const Replica& each) {
    const bool ends_soon = each.has_notice() || (each.is_leaving && each.ends < now + 2min);
    const auto keys = std::ranges::count(std::views::values(service.replica_of_key), each.job.id);
    return std::tuple(service.answers.is_avoided(now, each.job.id, request.kind.route), each.job.state == "UNKNOWN",
                      ends_soon, keys, each.open_requests(), each.last_turn);
  };
  Replica* best = nullptr;
  for (auto& [number, version] : service.versions) {
    for (auto& [id, replica] : version.replicas) {
      if (!replica.takes_requests() || request.tried.contains(id)) continue;
      if (best == nullptr || rank(replica) < rank(*best)) best = &replica;
    }
  }
  if (best != nullptr && service.request().home->options->is_sticky)
    service.replica_of_key[request.kind.key] = best->job.id;
  return best;
}

void Entrance::try_next(Instant now, std::uint64_t number) {
  auto& request = requests_.at(number);
  auto* replica = choose(now, request);
  if (replica == nullptr) return request.opening.empty() ? refuse(number) : void();
  const auto id = replica->job.id;
  replica->last_turn = ++turns_;
  services_.at(request.service).answers.note_turn(now, id, request.kind.route);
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
    const auto count = [post = post_, name = request.service, replica,
                        kind = request.kind](const ServedRequest& served) {
      post([=](Entrance& self) { self.count(name, replica, kind, served); });
    };
    const auto* chosen = service->second.find(replica);
    request.reply(ReplicaStream{std::move(*stream), std::move(place), count,
                                chosen != nullptr && chosen->health.has_local_host()});
    return (void)requests_.erase(found);
  }
  const auto now = around_.clock().instant;
  const auto why = stream ? Reason() : reason_of(stream.error());
  auto* failed = service != services_.end() ? service->second.find(replica) : nullptr;
  request.met_full_replica = request.met_full_replica || why.code == ReasonCode::stream_too_many;
  if (failed != nullptr && why.code != ReasonCode::stream_too_many) failed->health.doubt(now, why);
  try_next(now, number);
}

void Entrance::count(const ServiceName& name, const JobId& replica, const RequestKind& kind,
                     const ServedRequest& served) {
  const auto service = services_.find(name);
  if (service == services_.end()) return;
  service->second.traffic.count(kind.key, served);
  auto* answering = service->second.find(replica);
  if (answering == nullptr) return;
  const auto now = around_.clock().instant;
  if (served.is_refused()) service->second.answers.note_refusal(now, replica, kind.route);
  if (!served.is_good() && !served.has_failed()) return;
  service->second.answers.note(now, replica, kind, served.has_failed());
  if (served.is_good()) answering->health.note_answer(now, served.delay.value_or(Duration{0}));
}

void Entrance::refuse(std::uint64_t number) {
  const auto request = std::move(requests_.extract(number).mapped());
  const auto service = services_.find(request.service);
  if (service == services_.end()) return request.reply(unreachable(ReasonCode::service_closed));
  service->second.traffic.count(request.kind.key, {.status = 503});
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
