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
  std::string authorization;     // the header's value
  std::string certificate, key;  // PEM

  bool operator==(const Credentials&) const = default;
};

// A program that prints credentials.
struct ExecPlugin {
  std::vector<std::string> words;
  std::vector<std::string> environment;  // beside the daemon's
  std::string install_hint;

  bool operator==(const ExecPlugin&) const = default;
};

struct ClusterAccess {
  std::string context, namespace_name;
  Url server;
  std::optional<Url> proxy;
  std::string authority;  // PEM; empty: those of this machine
  std::string tls_name;   // empty: the server's host
  bool skips_verification = false;
  Credentials credentials;
  std::optional<ExecPlugin> plugin;
  std::vector<std::string> impersonation;  // header lines

  bool operator==(const ClusterAccess&) const = default;
};

struct KubeconfigFile {
  std::string path;  // files that it names are relative to its folder
  std::string text;
};

// The first file that has a name or a current context decides, as for kubectl. An empty `context` is the current one.
Result<ClusterAccess> access_in(const std::vector<KubeconfigFile>& files, const std::string& context);
// Of "a:b", a file that does not exist is skipped.
Result<ClusterAccess> read_kubeconfig(const std::string& paths, const std::string& context);
Result<ClusterAccess> read_service_account(const std::string& folder);

// "Bearer TOKEN", without the white space and byte order mark that files have.
Result<std::string> bearer(std::string_view token);

}  // namespace hansa::kubernetes
