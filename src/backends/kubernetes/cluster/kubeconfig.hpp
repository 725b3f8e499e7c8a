// What a kubeconfig, or a pod's service account, says of one cluster and of the login to it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/backends/kubernetes/cluster/url.hpp"

namespace hansa::kubernetes {

struct Credentials {
  std::string authorization;     // the value of the Authorization header
  std::string certificate, key;  // PEM

  bool operator==(const Credentials&) const = default;
};

struct ExecPlugin {
  std::vector<std::string> words;
  std::vector<std::string> environment;  // "NAME=value", added to the daemon's environment
  std::string install_hint;

  bool operator==(const ExecPlugin&) const = default;
};

struct ClusterAccess {
  std::string context, namespace_name;
  Url server;
  std::optional<Url> proxy;
  std::string authority;  // the CA certificates in PEM; empty: those of this machine
  std::string tls_name;   // empty: the server's host
  bool skips_verification = false;
  Credentials credentials;
  std::optional<ExecPlugin> plugin;
  std::vector<std::string> impersonation;  // header lines

  bool operator==(const ClusterAccess&) const = default;
};

struct KubeconfigFile {
  std::string path;  // relative paths in the file start from its folder
  std::string text;
};

// Merges as kubectl does: the first file to define a name or a current context wins. Empty `context`: the current one.
Result<ClusterAccess> access_in(const std::vector<KubeconfigFile>& files, const std::string& context);
// `paths` may be a list such as "a:b", as in KUBECONFIG. Files in it that don't exist are skipped.
Result<ClusterAccess> read_kubeconfig(const std::string& paths, const std::string& context);
Result<ClusterAccess> read_service_account(const std::string& folder);

// Returns "Bearer TOKEN", without the white space and byte order mark that a token file may have.
Result<std::string> bearer(std::string_view token);

}  // namespace hansa::kubernetes
