// ServiceKeys: the keys that open services. They have their own TokenBook, so the API never accepts one as a token.
//
// A key belongs to the organisation or user whose service it opens. It outlasts the service and the person who made it.
// Any thread.
#pragma once

#include "src/platform/services/service_access.hpp"
#include "src/platform/tokens/tokens.hpp"

namespace hansa::serving {

struct ServiceKey {
  std::string id;
  ServiceName service;
  std::string maker;
  std::string name;
  WallTime created;
  WallTime expires;  // unknown if the key never expires
};

class ServiceKeys {
 public:
  explicit ServiceKeys(TokenBook& book) : book_(book) {}

  // Returns the key's record, and the secret that its holder sends with each request.
  Result<std::pair<ServiceKey, std::string>> create(const Caller& caller, const NewServiceKey& key);
  // The caller's own keys. An administrator gets all keys of the organisation.
  std::vector<ServiceKey> list(const Caller& caller) const;
  bool has_keys_of_others(const Caller& caller, const ServiceName& service) const;
  Status revoke(const Caller& caller, const std::string& id);
  Result<ServiceKey> find(std::string_view text) const;

 private:
  TokenBook& book_;
};

}  // namespace hansa::serving
