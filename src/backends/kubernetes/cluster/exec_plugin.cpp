#include "src/backends/kubernetes/cluster/exec_plugin.hpp"

#include <cstring>
#include <ctime>

#include "hansa/types/utf8.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/split.hpp"

namespace hansa::kubernetes {
namespace {

std::vector<std::string> plugin_environment(const ExecPlugin& plugin) {
  std::vector<std::string> all;
  for (char** each = environ; *each != nullptr; ++each) all.emplace_back(*each);
  for (const auto& own : plugin.environment) {
    std::erase_if(all, [&](const auto& each) { return each.starts_with(own.substr(0, own.find('=') + 1)); });
    all.push_back(own);
  }
  return all;
}

std::string as_remark(std::string text) {
  text = cut_to_bytes(text, std::min<std::size_t>(400, trimmed_at_end(text).size()));
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  return text.empty() ? "" : ": " + text;
}

std::optional<std::time_t> seconds_of_timestamp(const std::string& text) {
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr || ::strptime(rest + std::strspn(rest, ".0123456789"), "%z", &parts) == nullptr) return {};
  const auto offset = parts.tm_gmtoff;
  return std::clamp<std::time_t>(::timegm(&parts) - offset, 0, std::time_t{1} << 32);
}

}  // namespace

Result<IssuedCredentials> parse_exec_credential(std::string_view text) {
  const auto printed = Json::parse(text, nullptr, false);
  const auto& status = json_at(printed, {"status"});
  IssuedCredentials issued{.credentials = {.certificate = string_at(status, {"clientCertificateData"}),
                                           .key = string_at(status, {"clientKeyData"})}};
  if (const auto authorization = bearer(string_at(status, {"token"})))
    issued.credentials.authorization = *authorization;
  if (issued.credentials == Credentials{}) return refusal("printed no ExecCredential with a token or a certificate");
  if (const auto expires = seconds_of_timestamp(string_at(status, {"expirationTimestamp"})))
    issued.expires = std::chrono::system_clock::from_time_t(*expires);
  return issued;
}

Result<IssuedCredentials> run_plugin(const ExecPlugin& plugin, const WaitLimit& limit) {
  const auto failed = [&](const std::string& what) {
    return refusal("the kubeconfig's plugin " + plugin.words[0] + " " + what);
  };
  const auto end = run_subprocess({.words = plugin.words, .environment = plugin_environment(plugin)},
                                  [&](pid_t) { return limit.check().ok(); });
  if (end.start_error != 0)
    return failed(std::string("can't be started: ") + std::strerror(end.start_error) + as_remark(plugin.install_hint));
  if (end.was_stopped) return failed("did not end in time" + as_remark(end.err));
  if (end.code != 0) return failed("ended with code " + std::to_string(end.code) + as_remark(end.err));
  const auto issued = parse_exec_credential(end.out);
  return issued ? issued : failed(issued.error().text);
}

}  // namespace hansa::kubernetes
