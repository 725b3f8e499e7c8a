// RouteRunner: runs a route on the gateway's thread if it is quick, else on a worker of its caller.
//
// Scripts, large bodies and reads from the disk take long. A user has one worker at a time, so such requests delay only
// that user's other long requests.
#pragma once

#include "hansa/types/job_rights.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/os/fair_workers.hpp"

namespace hansa::gateway {

inline ShareHolder holder_of(const Caller& caller) {
  // An organisation counts as one user, and so do all newcomers together.
  if (is_platform_user(caller.user)) return {platform_user(organisation_id_of(caller.user)), false};
  return {person_of(caller), caller.is_operator};
}

class RouteRunner {
 public:
  // The context outlives it.
  explicit RouteRunner(const RouteContext& context) : context_(context) {}

  // `memory` is that of the body. It stays taken while the request waits for a worker.
  void run(const RouteMatch& match, HttpRequest request, Share memory, Respond respond);
  // Waits for the routes that run, and drops those that wait.
  void stop() {
    workers_.stop();
    volume_workers_.stop();
    image_workers_.stop();
  }

 private:
  void run_on_volumes(const RouteMatch& match, HttpRequest request, Share memory, const Respond& respond);

  const RouteContext& context_;
  FairWorkers workers_{{.total = 5, .per_user = 1, .reserve = 1}, 8'192};
  FairWorkers volume_workers_{{.total = 12, .per_user = 3, .reserve = 1}, 1'024};
  FairWorkers image_workers_{{.total = 16, .per_user = 2, .reserve = 1}, 256};  // they wait for registries
};

}  // namespace hansa::gateway
