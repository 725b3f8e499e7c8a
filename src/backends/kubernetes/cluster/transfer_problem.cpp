#include "src/backends/kubernetes/cluster/transfer_problem.hpp"

#include <openssl/x509.h>

#include <cstring>

namespace hansa::kubernetes {
namespace {

// libcurl compares the name after OpenSSL has verified the chain. So if the chain is good, the name was wrong.
std::string why_not_trusted(long verified, const std::string& name) {
  if (verified == X509_V_OK || verified == X509_V_ERR_UNSPECIFIED)
    return "its certificate is not for " + name + "; check server or tls-server-name in the kubeconfig";
  return std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verified) +
         "; check certificate-authority in the kubeconfig";
}

std::string why_no_answer(CURL* transfer, CURLcode code, const std::string& detail) {
  const auto error = static_cast<int>(transfer_fact(transfer, CURLINFO_OS_ERRNO));
  const auto socks = transfer_fact(transfer, CURLINFO_PROXY_ERROR);
  if (code == CURLE_COULDNT_CONNECT && error != 0) return std::strerror(error);
  if (code == CURLE_OPERATION_TIMEDOUT) return "no answer in time";
  if (code == CURLE_GOT_NOTHING || code == CURLE_PARTIAL_FILE || code == CURLE_ABORTED_BY_CALLBACK)
    return "it closed the connection";
  if (code == CURLE_UNSUPPORTED_PROTOCOL || code == CURLE_WEIRD_SERVER_REPLY)
    return "its answer is not HTTP: " + detail;
  return socks == CURLPX_USER_REJECTED || socks == CURLPX_NO_AUTH ? "it refused the login" : detail;
}

}  // namespace

Error transfer_problem(CURL* transfer, CURLcode code, const TransferTrace& trace, const ClusterAccess& access) {
  const std::string detail = trace.detail[0] != 0 ? trace.detail : libcurl().easy_strerror(code);
  const auto& name = access.tls_name.empty() ? access.server.host : access.tls_name;
  if (code == CURLE_PEER_FAILED_VERIFICATION)
    return refusal(why_not_trusted(transfer_fact(transfer, CURLINFO_SSL_VERIFYRESULT), name));
  if (code == CURLE_SSL_CERTPROBLEM) return usage_error("client-certificate can't be used: " + detail);
  if (code == CURLE_SSL_CONNECT_ERROR) return unreachable("TLS failed: " + detail);
  auto why = why_no_answer(transfer, code, detail);
  if (!access.proxy || trace.was_sent || transfer_fact(transfer, CURLINFO_HTTP_CONNECTCODE) == 200)
    return unreachable(why);
  if (!trace.proxy_answer.empty()) why = "it answered '" + trace.proxy_answer + "'";
  return unreachable("the proxy " + access.proxy->authority() + ": " + why);
}

}  // namespace hansa::kubernetes
