// Entrance: the part of the supervisor that opens a connection for each request, to the least busy ready replica.
//
// Another replica is tried when a connection fails or takes long. No byte of the request has been sent by then, so no
// request is served twice. A sticky service keeps each key at its replica for as long as that one serves.
#pragma once

#include <set>

#include "src/platform/services/service.hpp"

namespace hansa::serving {

class Entrance {
 public:
  // Runs a step on the supervisor's actor. Any thread.
  using Post = std::function<void(std::function<void(Entrance&)>)>;

  Entrance(const Surroundings& around, ServiceMap& services, Post post)
      : around_(around), services_(services), post_(std::move(post)) {}

  void connect(const ServiceName& service, const RequestKind& kind, AnswerTo<ReplicaStream> reply);
  // Tries another replica for each request that has waited too long. Returns false when no request waits.
  bool tick(Instant now);

 private:
  struct Request {
    ServiceName service;
    RequestKind kind;
    AnswerTo<ReplicaStream> reply;
    std::set<JobId> tried{};
    std::map<JobId, Share> opening{};  // the replicas being connected to, which count as busy meanwhile
    Instant last_try{};
    bool met_full_replica = false;
  };

  Replica* choose(Instant now, const Request& request);
  void try_next(Instant now, std::uint64_t number);
  void opened(std::uint64_t number, const JobId& replica, Result<PortStream> stream);
  void refuse(std::uint64_t number);
  void count(const ServiceName& name, const JobId& replica, const RequestKind& kind, const ServedRequest& served);

  const Surroundings& around_;
  ServiceMap& services_;
  const Post post_;
  std::map<std::uint64_t, Request> requests_;
  std::uint64_t last_request_ = 0;
  std::uint64_t turns_ = 0;
};

}  // namespace hansa::serving
