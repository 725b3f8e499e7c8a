#include "src/backends/kubernetes/cluster/login.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

namespace hansa::kubernetes {
namespace {

using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;

auto pem_source(const std::string& pem) {
  return std::unique_ptr<BIO, decltype(&BIO_free)>(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
}

// Without this callback, OpenSSL would ask for a passphrase at the terminal.
int no_passphrase(char*, int, int, void*) {
  return -1;
}

Certificate first_certificate(const std::string& pem) {
  return {PEM_read_bio_X509(pem_source(pem).get(), nullptr, no_passphrase, nullptr), X509_free};
}

Status check_pems(const ClusterAccess& access, const Credentials& credentials) {
  if (!access.skips_verification && !access.authority.empty() && !first_certificate(access.authority))
    return usage_error("certificate-authority holds no PEM certificate");
  if (credentials.certificate.empty()) return success();
  const auto certificate = first_certificate(credentials.certificate);
  if (!certificate) return usage_error("client-certificate holds no PEM certificate");
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(pem_source(credentials.key).get(), nullptr, no_passphrase, nullptr), EVP_PKEY_free);
  if (!key) return usage_error("client-key holds no PEM key without a passphrase");
  if (X509_check_private_key(certificate.get(), key.get()) == 1) return success();
  return usage_error("client-key does not belong to client-certificate");
}

}  // namespace

Status check_certificates(const ClusterAccess& access, const Credentials& credentials) {
  const auto checked = check_pems(access, credentials);
  ERR_clear_error();
  return checked ? success() : usage_error("the login to the cluster: " + checked.error().text);
}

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
    // The kubeconfig may be half rewritten, so a failed read is an error only if the current login was refused.
    if (const auto read = reread(); !read && is_refused) return read.error();
  }
  const auto now = credentials(limit);
  if (!now) return now.error();
  if (login_ && login_->access == access_ && login_->credentials == *now) return login_;
  const auto tls = check_certificates(access_, *now);
  if (tls) login_ = std::make_shared<const Login>(Login{access_, *now});
  if (tls) return login_;
  read_at_ -= std::chrono::minutes(1);  // reread next time: a certificate and its key may be renewed separately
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
