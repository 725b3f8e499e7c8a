#include "src/base/os/proxy.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "messages/links.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/base/text/base64.hpp"

namespace hansa {
namespace {

constexpr std::size_t field_bytes_max = 255;  // SOCKS encodes a length in one byte
constexpr std::size_t response_bytes_max = 16'384;

struct Authority {
  std::string host;        // in lower case; an IPv6 address in brackets
  std::uint16_t port = 0;  // 0: none was named

  std::string bare_host() const { return host.starts_with('[') ? host.substr(1, host.size() - 2) : host; }
  std::string text() const { return host + ':' + std::to_string(port); }
};

std::string in_case(std::string_view text, int (*convert)(int)) {
  std::string converted;
  for (const char c : text) converted += static_cast<char>(convert(static_cast<unsigned char>(c)));
  return converted;
}

// Allows only the characters of host names: an endpoint from another site must not inject a line into the request.
std::optional<Authority> parse_authority(std::string_view text) {
  Authority found;
  if (text.starts_with("tcp://")) text.remove_prefix(6);
  if (const auto colon = text.rfind(':'); colon != text.npos && !text.ends_with(']')) {
    const auto [end, error] = std::from_chars(text.begin() + colon + 1, text.end(), found.port);
    if (error != std::errc() || end != text.end() || found.port == 0) return std::nullopt;
    text = text.substr(0, colon);
  }
  if (text.size() > field_bytes_max || text.starts_with('[') != text.ends_with(']')) return std::nullopt;
  found.host = in_case(text, ::tolower);
  const auto bare = found.bare_host();
  const auto* letters = text.starts_with('[') ? "0123456789abcdef:." : "0123456789abcdefghijklmnopqrstuvwxyz.-_";
  if (bare.empty() || bare.find_first_not_of(letters) != bare.npos) return std::nullopt;
  return found;
}

std::string percent_decoded(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    std::uint8_t byte = 0;
    const bool is_escape = text.size() >= 3 && text[0] == '%' &&
                           std::from_chars(text.begin() + 1, text.begin() + 3, byte, 16).ptr == text.begin() + 3;
    plain += is_escape ? static_cast<char>(byte) : text[0];
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return plain;
}

bool exempts(std::string_view entry, const Authority& target) {
  if (entry == "*" || entry == target.bare_host()) return true;
  if (const auto address = parse_ipv4_range(target.host)) {
    const auto range = parse_ipv4_range(entry);
    return range ? range->has(address->first) : entry == target.text();
  }
  const auto named = parse_authority(entry.substr(std::min(entry.find_first_not_of("*."), entry.size())));
  if (!named || (named->port != 0 && named->port != target.port)) return false;
  return target.host == named->host || target.host.ends_with('.' + named->host);
}

std::string variable_in_either_case(const std::string& name) {
  for (const auto& spelt : {name, in_case(name, ::toupper)}) {
    if (const char* value = std::getenv(spelt.c_str()); value != nullptr && *value != '\0') return value;
  }
  return {};
}

std::string with_length(const std::string& text) {
  return static_cast<char>(text.size()) + text;
}

std::string socks_address(const Authority& target) {
  std::array<char, 16> bytes{};
  const auto host = target.bare_host();
  if (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1) return '\1' + std::string(bytes.data(), 4);
  if (::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1) return '\4' + std::string(bytes.data(), 16);
  return '\3' + with_length(host);
}

}  // namespace

std::optional<Proxy> parse_proxy(std::string_view url) {
  Proxy proxy;
  if (const auto mark = url.find("://"); mark != url.npos) {
    const auto scheme = in_case(url.substr(0, mark), ::tolower);
    proxy.is_socks = scheme == "socks5" || scheme == "socks5h" || scheme == "socks";
    if (!proxy.is_socks && scheme != "http") return std::nullopt;
    url.remove_prefix(mark + 3);
  }
  if (const auto at = url.rfind('@'); at != url.npos) {
    const auto colon = std::min(url.find(':'), at);
    proxy.user = percent_decoded(url.substr(0, colon));
    if (colon < at) proxy.password = percent_decoded(url.substr(colon + 1, at - colon - 1));
    url.remove_prefix(at + 1);
  }
  if (url.ends_with('/')) url.remove_suffix(1);
  auto authority = parse_authority(url);
  if (!authority || std::max(proxy.user.size(), proxy.password.size()) > field_bytes_max) return std::nullopt;
  if (authority->port == 0) authority->port = proxy.is_socks ? 1080 : 80;
  proxy.endpoint = "tcp://" + authority->text();
  return proxy;
}

const Proxy* Proxies::to(std::string_view endpoint) const {
  if (!proxy) return nullptr;
  const auto target = parse_authority(endpoint);
  const auto is_it = [&](const std::string& entry) { return target && exempts(entry, *target); };
  return std::any_of(exempt.begin(), exempt.end(), is_it) ? nullptr : &*proxy;
}

Result<Proxies> proxies_of_environment() {
  Proxies found{.proxy = {}, .exempt = {"localhost", "127.0.0.0/8", "::1"}};
  auto list = variable_in_either_case("no_proxy");
  std::replace(list.begin(), list.end(), ',', ' ');
  std::istringstream entries(list);
  for (std::string entry; entries >> entry;) found.exempt.push_back(entry);
  for (const std::string name : {"https_proxy", "all_proxy", "http_proxy"}) {
    const auto url = variable_in_either_case(name);
    if (url.empty()) continue;
    found.proxy = parse_proxy(url);
    if (!found.proxy) return usage_error({ReasonCode::proxy_variable_invalid, {{"name", name}}});
    break;
  }
  return found;
}

ProxyHandshake::ProxyHandshake(Proxy proxy, std::string_view endpoint)
    : proxy_(std::move(proxy)), endpoint_(endpoint), step_(proxy_.is_socks ? Step::method : Step::http) {
  if (proxy_.is_socks) {
    output_ = proxy_.user.empty() ? std::string{5, 1, 0} : std::string{5, 2, 0, 2};
    return;
  }
  const auto target = parse_authority(endpoint_).value_or(Authority{}).text();
  output_ = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
  if (!proxy_.user.empty())
    output_ += "Proxy-Authorization: Basic " + to_base64(proxy_.user + ':' + proxy_.password) + "\r\n";
  output_ += "\r\n";
}

std::string ProxyHandshake::take_output() {
  return std::exchange(output_, {});
}

Status ProxyHandshake::hear(char byte) {
  heard_ += byte;
  if (step_ == Step::http) return read_http();
  if (heard_.size() < 2) return success();
  if (step_ == Step::login) return byte == 0 ? ask_to_connect() : Status(wants_login());
  if (heard_[0] != 5) return not_understood();
  return step_ == Step::method ? read_method() : read_reply();
}

Status ProxyHandshake::read_http() {
  if (!std::string_view("HTTP/1.").starts_with(heard_.substr(0, 7)) || heard_.size() > response_bytes_max)
    return not_understood();
  if (!heard_.ends_with("\n\r\n") && !heard_.ends_with("\n\n")) return success();
  const auto code = heard_.substr(9, 3);
  if (code.size() != 3 || code.find_first_not_of("0123456789") != code.npos) return not_understood();
  if (code[0] == '2') return go_to(Step::done);
  return code == "407" || code == "401" ? wants_login() : refused("HTTP " + code);
}

Status ProxyHandshake::read_method() {
  if (heard_[1] == 0) return ask_to_connect();
  if (heard_[1] != 2 || proxy_.user.empty()) return wants_login();
  return go_to(Step::login, '\1' + with_length(proxy_.user) + with_length(proxy_.password));
}

// A SOCKS 5 reply holds the version, the result, a zero, the address type, the address and a port.
Status ProxyHandshake::read_reply() {
  if (heard_[1] != 0) return refused("SOCKS " + std::to_string(static_cast<unsigned char>(heard_[1])));
  if (heard_.size() < 5) return success();
  const std::size_t address = heard_[3] == 1 ? 4u : heard_[3] == 4 ? 16u : 1u + static_cast<unsigned char>(heard_[4]);
  return heard_.size() < 4 + address + 2 ? success() : go_to(Step::done);
}

Status ProxyHandshake::ask_to_connect() {
  const auto target = parse_authority(endpoint_).value_or(Authority{});
  const std::string port{static_cast<char>(target.port >> 8), static_cast<char>(target.port & 0xff)};
  return go_to(Step::reply, std::string{5, 1, 0} + socks_address(target) + port);
}

Status ProxyHandshake::go_to(Step step, std::string output) {
  step_ = step;
  heard_.clear();
  output_ = std::move(output);
  return success();
}

Error ProxyHandshake::refused(const std::string& answer) const {
  return unreachable(
      {ReasonCode::proxy_refuses, {{"proxy", proxy_.endpoint}, {"endpoint", endpoint_}, {"answer", answer}}});
}

Error ProxyHandshake::wants_login() const {
  return unreachable({ReasonCode::proxy_wants_login, {{"proxy", proxy_.endpoint}}});
}

Error ProxyHandshake::not_understood() const {
  return unreachable({ReasonCode::proxy_not_understood, {{"proxy", proxy_.endpoint}}});
}

}  // namespace hansa
