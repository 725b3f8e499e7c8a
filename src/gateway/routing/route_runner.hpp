// RouteRunner: runs a quick route on the gateway's thread, and any other route on a worker thread.
//
// Scripts, large bodies and reads from the disk take long. Each party (an organisation, or a user without one) has one
// worker at a time, so such requests delay only that party's other long requests.
#pragma once

#include "hansa/types/job_rights.hpp"
#include "src/base/os/fair_workers.hpp"
#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Whose share of the workers a request uses. All anonymous visitors have one share, divided among their addresses.
inline ShareHolder holder_of_request(const HttpRequest& request) {
  auto holder = holder_of(request.caller);
  if (holder.person.empty() && request.authorization.empty()) holder.person = request.address;
  return holder;
}

class RouteRunner {
 public:
  // The context must outlive this object.
  explicit RouteRunner(const RouteContext& context) : context_(context) {}

  // `memory` accounts for the request's body. It stays taken while the request waits for a worker.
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
  FairWorkers workers_{SharedResource::long_requests};
  FairWorkers volume_workers_{SharedResource::volume_requests};
  FairWorkers image_workers_{SharedResource::image_requests};  // for requests that may wait minutes for a registry
};

}  // namespace hansa::gateway
