#include "src/site/config/own_addresses.hpp"

#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>

#include <string>

#include "messages/config.hpp"
#include "src/base/os/fd.hpp"
#include "src/site/config/addresses.hpp"

namespace hansa {
namespace {

Status check_own_address(const std::string& key, const std::string& text) {
  const auto endpoint = parse_endpoint(text);
  if (!endpoint || endpoint->is_wildcard() || ::if_nametoindex(endpoint->host.c_str()) != 0) return success();
  auto host = endpoint->host;
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), "0", nullptr, &found) != 0)
    return refusal({ReasonCode::own_name_unknown, {{"key", key}, {"host", host}}});
  bool is_own = false;
  for (const auto* each = found; each != nullptr && !is_own; each = each->ai_next) {
    const Fd probe(::socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    is_own = ::bind(probe.get(), each->ai_addr, each->ai_addrlen) == 0;
  }
  ::freeaddrinfo(found);
  if (is_own) return success();
  return refusal({ReasonCode::address_not_own, {{"key", key}, {"host", host}}});
}

}  // namespace

std::vector<Error> addresses_not_own(const SiteConfig& config) {
  std::vector<Error> errors;
  const auto check = [&](const std::string& key, const std::string& endpoint) {
    if (const auto own = check_own_address(key, endpoint); !own) errors.push_back(own.error());
  };
  check("listen", config.listen);
  check("bulk_listen", config.bulk_listen);
  if (!config.http.empty()) check("http", "tcp://" + config.http);
  return errors;
}

}  // namespace hansa
