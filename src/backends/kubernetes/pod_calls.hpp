// PodCalls: sends the requests that change the cluster, one after the other in a thread of their own. At most one
// request of each kind waits for each pod, so they don't pile up while the API server is unreachable.
//
// Threading: only the supervisor's loop calls it, and the answers arrive there too.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/programs.hpp"
#include "src/base/os/event_loop.hpp"

namespace hansa::kubernetes {

// An object that exists already counts as created, so the call can be repeated.
ApiReply create_object(ApiClient& client, const std::string& path, const Json& object);

class PodCalls {
 public:
  using Answer = std::function<void(const ApiReply&)>;

  // All arguments must outlive this object.
  PodCalls(ApiClient& client, const SiteName& site, const std::map<std::string, PodPrograms>& programs,
           EventLoop& answers);
  void stop() { requests_.stop(); }

  // If `before` is given, that request is sent first, and the pod is created only if it succeeds.
  void create(const Json& pod, Answer answer, const std::function<ApiReply()>& before = nullptr);
  void remove(const std::string& pod, bool by_force);
  void tell_address(const std::string& pod, const std::string& address);
  void ask_warnings(const std::string& pod, Answer answer);
  // Queues any request. It is dropped if a request with the same `subject` is still waiting.
  void ask(const std::string& subject, std::function<ApiReply()> request, Answer answer = nullptr);

 private:
  ApiReply provide_loaders();

  ApiClient& client_;
  const SiteName& site_;
  const std::map<std::string, PodPrograms>& programs_;
  EventLoop& answers_;
  std::set<std::string> waiting_;
  std::int64_t check_loaders_at_us_ = 0;  // used only in the thread of requests_
  EventLoop requests_{"pod requests"};
};

}  // namespace hansa::kubernetes
