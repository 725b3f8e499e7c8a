#include "src/backends/kubernetes/cluster/tls_context.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <vector>

#include "src/os/system_authorities.hpp"

namespace hansa::kubernetes {
namespace {

using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;

auto pem_source(const std::string& pem) {
  return std::unique_ptr<BIO, decltype(&BIO_free)>(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
}

// Else OpenSSL would ask at the terminal.
int no_passphrase(char*, int, int, void*) {
  return -1;
}

std::vector<Certificate> certificates_in(const std::string& pem) {
  std::vector<Certificate> all;
  const auto source = pem_source(pem);
  while (auto* each = PEM_read_bio_X509(source.get(), nullptr, no_passphrase, nullptr))
    all.emplace_back(each, X509_free);
  ERR_clear_error();
  return all;
}

Status trust_authority(SSL_CTX* context, const std::string& pem) {
  if (pem.empty()) {
    SSL_CTX_load_verify_file(context, system_authorities());
    SSL_CTX_set_default_verify_dir(context);
    ERR_clear_error();  // a machine may have neither
    return success();
  }
  const auto all = certificates_in(pem);
  if (all.empty()) return usage_error("certificate-authority holds no PEM certificate");
  auto* store = SSL_CTX_get_cert_store(context);
  for (const auto& each : all) X509_STORE_add_cert(store, each.get());
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);  // a cluster's authority may be an intermediate one
  return success();
}

Status show_certificate(SSL_CTX* context, const Credentials& credentials) {
  const auto chain = certificates_in(credentials.certificate);
  if (chain.empty()) return usage_error("client-certificate holds no PEM certificate");
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(pem_source(credentials.key).get(), nullptr, no_passphrase, nullptr), EVP_PKEY_free);
  if (!key) return usage_error("client-key holds no PEM key without a passphrase");
  if (SSL_CTX_use_certificate(context, chain[0].get()) != 1)
    return usage_error("client-certificate can't be used: " + tls_error_text());
  if (SSL_CTX_use_PrivateKey(context, key.get()) != 1 || SSL_CTX_check_private_key(context) != 1)
    return usage_error("client-key does not belong to client-certificate");
  for (std::size_t i = 1; i < chain.size(); ++i) SSL_CTX_add1_chain_cert(context, chain[i].get());
  return success();
}

}  // namespace

std::string tls_error_text() {
  const char* text = ERR_reason_error_string(ERR_peek_error());
  return text != nullptr ? text : "the connection was lost";
}

Result<TlsContext> make_tls_context(const ClusterAccess& access, const Credentials& credentials) {
  ERR_clear_error();
  TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) return internal_error("TLS can't be set up: " + tls_error_text());
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_verify(context.get(), access.skips_verification ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  auto set = access.skips_verification ? success() : trust_authority(context.get(), access.authority);
  if (set && !credentials.certificate.empty()) set = show_certificate(context.get(), credentials);
  if (!set) return usage_error("the login to the cluster: " + set.error().text);
  return context;
}

}  // namespace hansa::kubernetes
