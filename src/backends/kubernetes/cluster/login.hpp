// LoginSource: the current login to the cluster. It reads the kubeconfig again each minute and after a refusal, and
// runs the exec plugin when its credentials expire. Any thread.
//
// Context and namespace are fixed at the daemon's start, so that `kubectl config use-context` can't move the site.
#pragma once

#include <memory>
#include <mutex>
#include <optional>

#include "src/backends/kubernetes/cluster/exec_plugin.hpp"
#include "src/backends/kubernetes/cluster/kubernetes_settings.hpp"

namespace hansa::kubernetes {

struct Login {
  ClusterAccess access;
  Credentials credentials;  // the kubeconfig's, or its plugin's
};
using SharedLogin = std::shared_ptr<const Login>;

Result<ClusterAccess> read_access(const std::string& kubeconfig, const std::string& context);
// Checks certificates and key early. libcurl would fail only when it connects, and name no key of the kubeconfig.
Status check_certificates(const ClusterAccess& access, const Credentials& credentials);

class LoginSource {
 public:
  LoginSource(std::string kubeconfig, ClusterAccess access);

  // Returns the same object while nothing changes. Pass a login that got 401 as `refused`, to have it renewed.
  Result<SharedLogin> current(const WaitLimit& limit, const SharedLogin& refused = nullptr);

 private:
  Status reread();
  Result<Credentials> credentials(const WaitLimit& limit);

  const std::string kubeconfig_;
  std::mutex mutex_;
  ClusterAccess access_;
  SteadyClock::time_point read_at_ = SteadyClock::now();
  std::optional<IssuedCredentials> issued_;
  SharedLogin login_;
};

}  // namespace hansa::kubernetes
