// ApiClient: requests to the API server of one cluster, with the login of a kubeconfig or of a service account.
//
// Threading: any thread; calls block. It keeps connections open, renews its login after 401, and after 429 holds all
// requests back for as long as the server asks.
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/result.hpp"
#include "src/backends/kubernetes/cluster/kubernetes_settings.hpp"

namespace hansa::kubernetes {

using Json = nlohmann::json;
class StopFlag;

struct ApiReply {
  int status = 0;  // the HTTP status; 0: no answer came, but the request may have been carried out
  Json body;
  std::string problem;  // unless ok(): the server's own message, or why it did not answer

  bool ok() const { return status >= 200 && status < 300; }
};

class ApiClient {
 public:
  // Reads the kubeconfig. It sends no request yet.
  static Result<std::unique_ptr<ApiClient>> open(const KubernetesSettings& settings);
  ~ApiClient();

  // A PATCH is a JSON merge patch.
  ApiReply call(const std::string& method, const std::string& target, const Json& body = nullptr);
  ApiReply get(const std::string& target, const StopFlag& stop);
  // Passes each event of a watch to `on_event`, until that returns false, the server ends the watch (status 200) or the
  // connection breaks (status 0). The first event is null, and means that the server has accepted the watch.
  ApiReply watch(const std::string& target, Duration time_max, const StopFlag& stop,
                 const std::function<bool(Json event)>& on_event);
  const std::string& namespace_name() const;
  // Returns "/api/v1/namespaces/NAMESPACE/pods" for "pods".
  std::string path_of(const std::string& resource) const;
  // The IP address from which this machine reaches the API server; empty if there is no route.
  std::string local_address() const;
  // Ends the calls that are under way, and all later ones.
  void stop();

 private:
  struct Parts;
  explicit ApiClient(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace hansa::kubernetes
