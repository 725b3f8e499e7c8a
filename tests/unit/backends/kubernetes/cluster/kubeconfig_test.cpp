#include "src/backends/kubernetes/cluster/kubeconfig.hpp"

#include "src/backends/kubernetes/cluster/yaml_json.hpp"
#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

// The forms of kubeadm, and of Amazon's and Huawei's services.
const char* const of_kubeadm = R"(apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: YXV0aG9yaXR5
    server: https://[fd00::1]:6443
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: kubernetes-admin
  name: kubernetes-admin@kubernetes
current-context: kubernetes-admin@kubernetes
kind: Config
preferences: {}
users:
- name: kubernetes-admin
  user:
    client-certificate-data: Y2VydGlmaWNhdGU=
    client-key-data: a2V5
)";
const char* const of_amazon = R"(clusters:
- cluster: {server: "https://A1.eks.example"}
  name: arn:aws:eks:cn-north-1:012345678901:cluster/ai
contexts:
- context:
    cluster: arn:aws:eks:cn-north-1:012345678901:cluster/ai
    user: 0123
    namespace: 2024
  name: eks
current-context: eks
users:
- name: 0123
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1beta1
      command: bin/aws
      args: [eks, get-token, --cluster-name, 007]
      env: null
      interactiveMode: IfAvailable
      provideClusterInfo: true
)";
const char* const of_huawei = R"({"kind":"Config","clusters":[
	{"name":"internalCluster","cluster":{"server":"https://192.0.2.1:5443"}},
	{"name":"externalCluster","cluster":{"server":"https://192.0.2.2:5443","insecure-skip-tls-verify":true}}],
"users":[{"name":"user","user":{"token":"secret"}}],
"contexts":[{"name":"internal","context":{"cluster":"internalCluster","user":"user"}},
	{"name":"external","context":{"cluster":"externalCluster","user":"user"}}],"current-context":"external"})";

Result<ClusterAccess> access_of(const std::string& text, const std::string& context = {}) {
  return access_in({{"/site/config", text}}, context);
}

std::string with_each(std::string text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

TEST(Kubeconfig, ThatOfKubeadmHasCertificates) {
  const auto access = access_of(of_kubeadm).value();
  EXPECT_EQ(access.server.authority(), "[fd00::1]:6443");
  EXPECT_EQ(access.authority, "authority");
  EXPECT_EQ(access.credentials, (Credentials{.certificate = "certificate", .key = "key"}));
}

TEST(Kubeconfig, APluginKeepsItsWordsAndIsToldOfTheCluster) {
  const auto access = access_of(of_amazon).value();
  EXPECT_EQ(access.server.port, "443");
  EXPECT_EQ(access.namespace_name, "2024");
  EXPECT_THAT(access.plugin.value().words, ElementsAre("/site/bin/aws", "eks", "get-token", "--cluster-name", "007"));
  EXPECT_THAT(access.plugin.value().environment, ElementsAre(HasSubstr(R"("server":"https://A1.eks.example")")));
}

TEST(Kubeconfig, ANamedContextOverridesTheCurrentOne) {
  EXPECT_TRUE(access_of(of_huawei).value().skips_verification);
  EXPECT_EQ(access_of(of_huawei, "internal").value().server.host, "192.0.2.1");
  EXPECT_THAT(error_of(access_of(of_huawei, "inner")), HasSubstr("no context 'inner'; it has: external, internal"));
}

TEST(Kubeconfig, OneSavedOnWindowsReadsTheSame) {
  const auto with_crlf = with_each(of_kubeadm, "\n", "\r\n");
  std::string utf16 = "\xFF\xFE";
  for (const char c : with_crlf) utf16 += {c, '\0'};
  for (const auto& text : {"\xEF\xBB\xBF" + with_crlf, utf16, "---\n" + with_crlf + "---\r\n"})
    EXPECT_TRUE(access_of(text).value() == access_of(of_kubeadm).value());
}

TEST(Kubeconfig, OfSeveralFilesTheFirstDecidesAndEachHasItsOwnFolder) {
  const MockApi api;
  api.write("a/token", "of-a\n");
  api.write("token", "of-b\n");
  const auto first = api.write("a/config", "users: [{name: u, user: {tokenFile: token}}]");
  const auto access = read_kubeconfig(first + ":" + first + ".missing:" + api.write_kubeconfig("tokenFile: token"), "");
  EXPECT_EQ(access.value().credentials.authorization, "Bearer of-a");
  EXPECT_THAT(access.value().authority, HasSubstr("BEGIN CERTIFICATE"));
}

TEST(Kubeconfig, AWrongFileNamesItsCause) {
  const std::string whole = of_kubeadm;
  const std::pair<std::string, const char*> wrong[] = {
      {"", "it has no contexts"},
      {whole + whole, "line 20: the key 'apiVersion' comes twice"},
      {whole + "---\n" + whole, "a second document"},
      {with_each(whole, "    server", "\tserver"), "line 5 is indented with a tab"},
      {with_each(whole, "    server", "    \xC2\xA0server"), "line 5 is indented with a tab or a special space"},
      {"# \xD6\xD0\xCE\xC4\n" + whole, "save the file as UTF-8"},
      {with_each(whole, "a2V5", "DATA+OMITTED"), "kubectl config view --raw"},
      {with_each(whole, "a2V5", "a2*5"), "client-key-data is not base64"},
      {with_each(whole, "client-key-data", "client-key"), "client-key: can't read /site/a2V5"},
      {with_each(whole, "client-key-data", "key"), "client-certificate and client-key go together"},
      {with_each(whole, ":6443", ":port"), "server must be a URL"},
      {with_each(whole, "user: kubernetes-admin", "user: me"), "no user 'me'; it has: kubernetes-admin"},
      {with_each(of_huawei, "current-context", "other"), "set kubernetes.context to one of: external, internal"},
      {with_each(of_huawei, "secret", "a\\r\\nb"), "the token must be one line"},
      {with_each(of_huawei, R"("token":"secret")", R"("auth-provider":{"name":"gcp"})"), "'gcp' is not supported"},
      {with_each(of_amazon, "IfAvailable", "Always"), "needs a terminal"}};
  for (const auto& [text, cause] : wrong) {
    EXPECT_THAT(error_of(access_of(text)), HasSubstr("kubeconfig /site/config: "));
    EXPECT_THAT(error_of(access_of(text)), HasSubstr(cause));
  }
}

TEST(Kubeconfig, WrongCertificatesAndMissingFilesAreRefusedAtOnce) {
  const MockApi api, other;
  const auto error_with = [](const std::string& path) { return error_of(ApiClient::open({.kubeconfig = path})); };
  EXPECT_THAT(error_with(api.folder / "none"), HasSubstr("none: No such file"));
  EXPECT_THAT(error_with(api.write("large", std::string(operator_file_bytes_max + 1, '#'))), HasSubstr("than 4 MiB"));
  EXPECT_THAT(error_with(api.write("kubeadm", of_kubeadm)), HasSubstr("certificate-authority holds no PEM"));
  EXPECT_THAT(
      error_with(api.write_kubeconfig("client-certificate: certificate.pem, client-key: " + other.certificate.key)),
      HasSubstr("client-key does not belong to client-certificate"));
}

TEST(Yaml, AnchorsAreMergedWithinLimits) {
  EXPECT_EQ(json_of_yaml("a: &a {x: 1, y: 2}\nb: {<<: *a, y: 0440}")["b"], Json({{"x", 1}, {"y", 0440}}));
  std::string doubled = "k0: &k0 " + std::string(100'000, 'x') + "\n";
  for (int i = 1; i < 30; ++i)
    doubled += with_each(with_each("kN: &kN [*kM, *kM]\n", "N", std::to_string(i)), "M", std::to_string(i - 1));
  EXPECT_THAT(error_of(parse_yaml(doubled, Scalars::text)), HasSubstr("too large with its aliases"));
  EXPECT_THAT(error_of(parse_yaml(std::string(100, '['), Scalars::text)), HasSubstr("more than 64 levels"));
}

}  // namespace
}  // namespace hansa::kubernetes
