// PodCalls: the requests that change the cluster, one after the other in a thread of their own. Of each kind, one for a
// pod waits at most, so they don't pile up while the API server is away.
//
// Threading: of the supervisor's loop, in which the answers arrive too.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/programs.hpp"
#include "src/base/os/event_loop.hpp"

namespace hansa::kubernetes {

// One that exists already counts as created.
ApiReply create_object(ApiClient& client, const std::string& path, const Json& object);

class PodCalls {
 public:
  using Answer = std::function<void(const ApiReply&)>;

  // All of these outlive it.
  PodCalls(ApiClient& client, const SiteName& site, const std::map<std::string, PodPrograms>& programs,
           EventLoop& answers);
  void stop() { requests_.stop(); }

  // Only if the request `before` it succeeds.
  void create(const Json& pod, Answer answer, const std::function<ApiReply()>& before = nullptr);
  void remove(const std::string& pod, bool by_force);
  void tell_address(const std::string& pod, const std::string& address);
  void ask_warnings(const std::string& pod, Answer answer);
  // Any other; dropped while one of this subject waits.
  void ask(const std::string& subject, std::function<ApiReply()> request, Answer answer = nullptr);

 private:
  ApiReply provide_loaders();

  ApiClient& client_;
  const SiteName& site_;
  const std::map<std::string, PodPrograms>& programs_;
  EventLoop& answers_;
  std::set<std::string> waiting_;
  std::int64_t check_loaders_at_us_ = 0;  // of the requests' thread
  EventLoop requests_{"pod requests"};
};

}  // namespace hansa::kubernetes
