// Why libcurl could not ask the API server, in words that name the key of the kubeconfig to check.
#pragma once

#include "src/backends/kubernetes/cluster/kubeconfig.hpp"
#include "src/backends/kubernetes/cluster/libcurl.hpp"

namespace hansa::kubernetes {

struct TransferTrace {
  char detail[CURL_ERROR_SIZE] = {};
  std::string proxy_answer;  // the status line of the proxy's answer
  bool was_sent = false;
};

Error transfer_problem(CURL* transfer, CURLcode code, const TransferTrace& trace, const ClusterAccess& access);

}  // namespace hansa::kubernetes
