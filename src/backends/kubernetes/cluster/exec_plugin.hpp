// Runs a kubeconfig's exec plugin, and reads the ExecCredential that it prints.
#pragma once

#include <chrono>
#include <string_view>

#include "src/backends/kubernetes/cluster/kubeconfig.hpp"
#include "src/backends/kubernetes/cluster/wait_limit.hpp"

namespace hansa::kubernetes {

struct IssuedCredentials {
  Credentials credentials;
  std::chrono::system_clock::time_point expires = std::chrono::system_clock::time_point::max();
};

Result<IssuedCredentials> parse_exec_credential(std::string_view text);
// When `limit` is reached, the plugin and all its child processes are killed.
Result<IssuedCredentials> run_plugin(const ExecPlugin& plugin, const WaitLimit& limit);

}  // namespace hansa::kubernetes
