#include "src/backends/kubernetes/cluster/kubeconfig.hpp"

#include <filesystem>
#include <map>
#include <sstream>

#include "src/backends/kubernetes/cluster/yaml_json.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/text/base64.hpp"
#include "src/base/text/split.hpp"

namespace hansa::kubernetes {
namespace {

std::string without_margins(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  return std::string(trimmed(text));
}

bool fits_a_header(std::string_view text) {
  return std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 127; });
}

struct KubeconfigEntry {
  Json fields;
  std::filesystem::path folder;

  std::string text(const char* key) const { return without_margins(string_at(fields, {key})); }

  Status read_pem(const std::string& key, std::string& pem) const {
    if (const auto data = text((key + "-data").c_str()); !data.empty()) {
      const auto bytes = data.starts_with("-----BEGIN") ? data : from_base64(data, Base64::unpadded, "= \t\r\n\v\f");
      if (data == "DATA+OMITTED" || data == "REDACTED")
        return usage_error(key + "-data was left out; save the output of `kubectl config view --raw`");
      if (!bytes) return usage_error(key + "-data is not base64");
      pem = *bytes;
    } else if (const auto name = text(key.c_str()); !name.empty()) {
      const auto bytes = read_operator_file(folder / name);
      if (!bytes) return usage_error(key + ": " + bytes.error().text);
      pem = without_margins(*bytes);
      if (pem.empty()) return usage_error(key + ": " + name + " is empty");
    }
    return success();
  }
};

struct MergedKubeconfig {
  std::string current;
  std::map<std::string, std::map<std::string, KubeconfigEntry>> entries;  // by "cluster", "user", "context"

  void add(const Json& top, const std::filesystem::path& folder) {
    if (current.empty()) current = string_at(top, {"current-context"});
    for (const std::string kind : {"cluster", "user", "context"}) {
      for (const auto& each : array_at(top, {(kind + "s").c_str()}))
        entries[kind].try_emplace(string_at(each, {"name"}), KubeconfigEntry{json_at(each, {kind.c_str()}), folder});
    }
  }

  std::string names(const std::string& kind) {
    std::string list;
    for (const auto& [name, entry] : entries[kind]) list += (list.empty() ? "" : ", ") + name;
    return list.empty() ? "none" : list;
  }

  Result<KubeconfigEntry> find(const std::string& kind, const std::string& name) {
    const auto found = entries[kind].find(name);
    if (found != entries[kind].end()) return found->second;
    return usage_error("there is no " + kind + " '" + name + "'; it has: " + names(kind));
  }

  Result<std::string> choose_context(const std::string& wanted) {
    if (entries["context"].empty()) return usage_error("it has no contexts; check that it is a kubeconfig");
    if (!wanted.empty() || !current.empty()) return wanted.empty() ? current : wanted;
    if (entries["context"].size() == 1) return entries["context"].begin()->first;
    return usage_error("it has no current-context; set kubernetes.context to one of: " + names("context"));
  }
};

Status read_cluster_entry(const KubeconfigEntry& cluster, ClusterAccess& access) {
  const auto server = parse_url(cluster.text("server"), "https");
  if (!server || (server->scheme != "https" && server->scheme != "http"))
    return usage_error("server must be a URL as in https://HOST:6443, not '" + cluster.text("server") + "'");
  access.server = *server;
  if (const auto proxy = cluster.text("proxy-url"); !proxy.empty()) {
    access.proxy = parse_url(proxy, "http");
    if (!access.proxy || (access.proxy->scheme != "http" && access.proxy->scheme != "socks5"))
      return usage_error("proxy-url must be http://HOST:PORT or socks5://HOST:PORT");
  }
  access.tls_name = cluster.text("tls-server-name");
  if (access.tls_name.find_first_of("/@?#[] ") != std::string::npos)
    return usage_error("tls-server-name is no host name");
  access.skips_verification = is_yaml_true(cluster.text("insecure-skip-tls-verify"));
  return cluster.read_pem("certificate-authority", access.authority);
}

Json exec_info(const Json& exec, const KubeconfigEntry& cluster, const ClusterAccess& access) {
  Json info{{"apiVersion", string_at(exec, {"apiVersion"})}, {"kind", "ExecCredential"}};
  info["spec"]["interactive"] = false;
  if (!is_yaml_true(string_at(exec, {"provideClusterInfo"}))) return info;
  auto& told = info["spec"]["cluster"];
  for (const char* key : {"server", "tls-server-name", "proxy-url"}) told[key] = cluster.text(key);
  told["insecure-skip-tls-verify"] = access.skips_verification;
  told["certificate-authority-data"] = to_base64(access.authority);
  for (const auto& each : array_at(cluster.fields, {"extensions"})) {
    if (string_at(each, {"name"}) == "client.authentication.k8s.io/exec") told["config"] = json_at(each, {"extension"});
  }
  return info;
}

Status read_exec_entry(const KubeconfigEntry& user, const KubeconfigEntry& cluster, ClusterAccess& access) {
  const auto& exec = json_at(user.fields, {"exec"});
  if (exec.is_null()) return success();
  auto command = string_at(exec, {"command"});
  if (command.empty()) return usage_error("exec has no command");
  if (string_at(exec, {"interactiveMode"}) == "Always")
    return usage_error("the plugin " + command + " needs a terminal; use a token or a certificate for the daemon");
  if (command.contains('/')) command = user.folder / command;
  ExecPlugin plugin{.words = {command}, .install_hint = without_margins(string_at(exec, {"installHint"}))};
  for (const auto& word : array_at(exec, {"args"})) plugin.words.push_back(string_at(word, {}));
  for (const auto& each : array_at(exec, {"env"}))
    plugin.environment.push_back(string_at(each, {"name"}) + "=" + string_at(each, {"value"}));
  plugin.environment.push_back("KUBERNETES_EXEC_INFO=" + dumped(exec_info(exec, cluster, access)));
  access.plugin = std::move(plugin);
  return success();
}

Result<std::string> authorization_of(const KubeconfigEntry& user) {
  const auto token = user.text("token");
  if (const auto name = user.text("tokenFile"); !name.empty()) {
    const auto bytes = read_operator_file(user.folder / name);
    if (bytes) return bearer(*bytes);
    if (token.empty()) return usage_error("tokenFile: " + bytes.error().text);
  }
  if (token == "REDACTED") return usage_error("token was left out; save the output of `kubectl config view --raw`");
  if (!token.empty()) return bearer(token);
  if (const auto& provider = json_at(user.fields, {"auth-provider"}); !provider.is_null()) {
    if (const auto id = string_at(provider, {"config", "id-token"}); !id.empty()) return bearer(id);
    return usage_error("auth-provider '" + string_at(provider, {"name"}) +
                       "' is not supported; use an exec plugin, a token or a certificate");
  }
  if (user.text("username").empty()) return std::string();
  return "Basic " + to_base64(user.text("username") + ":" + string_at(user.fields, {"password"}));
}

Status read_impersonation(const KubeconfigEntry& user, std::vector<std::string>& lines) {
  if (!user.text("as").empty()) lines.push_back("Impersonate-User: " + user.text("as"));
  if (!user.text("as-uid").empty()) lines.push_back("Impersonate-Uid: " + user.text("as-uid"));
  for (const auto& group : array_at(user.fields, {"as-groups"}))
    lines.push_back("Impersonate-Group: " + string_at(group, {}));
  for (const auto& [key, values] : object_at(user.fields, {"as-user-extra"})) {
    for (const auto& value : array_at(values, {}))
      lines.push_back("Impersonate-Extra-" + query_escaped(key) + ": " + string_at(value, {}));
  }
  return std::ranges::all_of(lines, fits_a_header) ? success() : usage_error("a value of 'as' has a control character");
}

Status read_user_entry(const KubeconfigEntry& user, const KubeconfigEntry& cluster, ClusterAccess& access) {
  auto& own = access.credentials;
  if (auto read = user.read_pem("client-certificate", own.certificate); !read) return read;
  if (auto read = user.read_pem("client-key", own.key); !read) return read;
  if (own.certificate.empty() != own.key.empty()) return usage_error("client-certificate and client-key go together");
  const auto authorization = authorization_of(user);
  if (!authorization) return authorization.error();
  own.authorization = *authorization;
  if (auto read = read_impersonation(user, access.impersonation); !read) return read;
  return own == Credentials{} ? read_exec_entry(user, cluster, access) : success();
}

Result<ClusterAccess> access_of_context(MergedKubeconfig& merged, const std::string& wanted) {
  const auto name = merged.choose_context(wanted);
  if (!name) return name.error();
  const auto context = merged.find("context", *name);
  if (!context) return context.error();
  ClusterAccess access{.context = *name, .namespace_name = context->text("namespace")};
  const auto cluster_name = context->text("cluster"), user_name = context->text("user");
  const auto cluster = merged.find("cluster", cluster_name);
  if (!cluster) return cluster.error();
  if (const auto read = read_cluster_entry(*cluster, access); !read)
    return usage_error("cluster '" + cluster_name + "': " + read.error().text);
  if (user_name.empty()) return access;
  const auto user = merged.find("user", user_name);
  if (!user) return user.error();
  if (const auto read = read_user_entry(*user, *cluster, access); !read)
    return usage_error("user '" + user_name + "': " + read.error().text);
  return access;
}

}  // namespace

Result<std::string> bearer(std::string_view token) {
  const auto bare = without_margins(token);
  if (bare.empty() || !fits_a_header(bare)) return usage_error("the token must be one line of text");
  return "Bearer " + bare;
}

Result<ClusterAccess> access_in(const std::vector<KubeconfigFile>& files, const std::string& context) {
  MergedKubeconfig merged;
  std::string paths;
  for (const auto& file : files) {
    const auto top = parse_yaml(file.text, Scalars::text);
    if (!top) return usage_error("kubeconfig " + file.path + ": " + top.error().text);
    std::error_code error;
    merged.add(*top, std::filesystem::absolute(file.path, error).parent_path());
    paths += (paths.empty() ? "" : ":") + file.path;
  }
  auto access = access_of_context(merged, context);
  return access ? access : usage_error("kubeconfig " + paths + ": " + access.error().text);
}

Result<ClusterAccess> read_kubeconfig(const std::string& paths, const std::string& context) {
  auto whole = read_operator_file(paths);
  if (whole) return access_in({{paths, std::move(*whole)}}, context);
  std::vector<KubeconfigFile> files;
  std::istringstream list(paths);
  for (std::string path; std::getline(list, path, ':');) {
    auto text = read_operator_file(path);
    if (!text && text.error().kind != ErrorKind::not_found) return usage_error("kubeconfig: " + text.error().text);
    if (text) files.push_back({path, std::move(*text)});
  }
  return files.empty() ? usage_error("kubeconfig: " + whole.error().text) : access_in(files, context);
}

Result<ClusterAccess> read_service_account(const std::string& folder) {
  const Url server{.scheme = "https",
                   .host = from_environment("KUBERNETES_SERVICE_HOST"),
                   .port = from_environment("KUBERNETES_SERVICE_PORT")};
  if (server.host.empty() || server.port.empty())
    return usage_error("kubernetes.kubeconfig is empty, and this is no pod of a cluster; name a kubeconfig");
  const auto token = read_operator_file(folder + "/token"), authority = read_operator_file(folder + "/ca.crt");
  const auto authorization = token ? bearer(*token) : token;
  if (!authorization || !authority) {
    return usage_error("the pod's service account: " + (authorization ? authority : authorization).error().text +
                       "; set automountServiceAccountToken, or name a kubeconfig");
  }
  const auto name = read_operator_file(folder + "/namespace");
  return ClusterAccess{.namespace_name = name ? without_margins(*name) : "",
                       .server = server,
                       .authority = *authority,
                       .credentials = {.authorization = *authorization}};
}

}  // namespace hansa::kubernetes
