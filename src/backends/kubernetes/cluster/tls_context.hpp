// OpenSSL's settings for one cluster: whom to trust, and the certificate to show.
#pragma once

#include <memory>
#include <string>

#include "src/backends/kubernetes/cluster/kubeconfig.hpp"

struct ssl_ctx_st;

namespace hansa::kubernetes {

using TlsContext = std::shared_ptr<ssl_ctx_st>;

Result<TlsContext> make_tls_context(const ClusterAccess& access, const Credentials& credentials);
// Of this thread's last failed call.
std::string tls_error_text();

}  // namespace hansa::kubernetes
