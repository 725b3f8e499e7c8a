#include "src/backends/kubernetes/cluster/login.hpp"

namespace hansa::kubernetes {

Result<ClusterAccess> read_access(const std::string& kubeconfig, const std::string& context) {
  if (kubeconfig.empty()) return read_service_account("/var/run/secrets/kubernetes.io/serviceaccount");
  return read_kubeconfig(kubeconfig, context);
}

LoginSource::LoginSource(std::string kubeconfig, ClusterAccess access)
    : kubeconfig_(std::move(kubeconfig)), access_(std::move(access)) {}

Result<SharedLogin> LoginSource::current(const WaitLimit& limit, const SharedLogin& refused) {
  const std::lock_guard lock(mutex_);
  const bool is_refused = refused && refused == login_;
  if (is_refused) issued_.reset();
  if (is_refused || SteadyClock::now() - read_at_ > std::chrono::minutes(1)) {
    // While a file is being rewritten, a login that works stays.
    if (const auto read = reread(); !read && is_refused) return read.error();
  }
  const auto now = credentials(limit);
  if (!now) return now.error();
  if (login_ && login_->access == access_ && login_->credentials == *now) return login_;
  const auto tls = make_tls_context(access_, *now);
  if (tls) login_ = std::make_shared<const Login>(Login{access_, *now, *tls});
  if (tls) return login_;
  read_at_ -= std::chrono::minutes(1);  // a certificate and its key may be renewed one after the other
  if (login_ && !is_refused) return login_;
  return tls.error();
}

Status LoginSource::reread() {
  read_at_ = SteadyClock::now();
  auto read = read_access(kubeconfig_, access_.context);
  if (!read) return read.error();
  if (read->plugin != access_.plugin) issued_.reset();
  access_ = std::move(*read);
  return success();
}

Result<Credentials> LoginSource::credentials(const WaitLimit& limit) {
  if (!access_.plugin) return access_.credentials;
  if (issued_ && std::chrono::system_clock::now() < issued_->expires) return issued_->credentials;
  if (const auto open = limit.check(); !open) return open.error();
  const auto issued = run_plugin(*access_.plugin, limit);
  if (!issued) return issued.error();
  issued_ = *issued;
  return issued->credentials;
}

}  // namespace hansa::kubernetes
