#include "src/platform/services/service_keys.hpp"

#include "hansa/types/job_rights.hpp"
#include "messages/services.hpp"

namespace hansa::serving {
namespace {

constexpr Duration without_end = std::chrono::days(36'500);
constexpr std::size_t keys_per_party_max = 200;

// A key is stored as a Token, whose `account` holds the service's name, a space, and the key's name.
ServiceKey key_of(const Token& token) {
  const auto space = std::min(token.account.find(' '), token.account.size());
  const bool ends = std::chrono::milliseconds(token.expires.unix_ms - token.created.unix_ms) < without_end;
  return {.id = token.id,
          .service = {party_of(token.user), token.account.substr(0, space)},
          .maker = token.user,
          .name = token.account.substr(std::min(space + 1, token.account.size())),
          .created = token.created,
          .expires = ends ? token.expires : WallTime{}};
}

bool manages(const Caller& caller, const Token& token) {
  return caller.is_operator || administers(caller, token.user) || token.user == person_of(caller);
}

}  // namespace

Result<std::pair<ServiceKey, std::string>> ServiceKeys::create(const Caller& caller, const NewServiceKey& key) {
  const auto person = person_of(caller);
  const auto is_of_party = [&](const Token& token) { return party_of(token.user) == party_of(person); };
  if (static_cast<std::size_t>(std::ranges::count_if(book_.list(), is_of_party)) >= keys_per_party_max)
    return refusal({ReasonCode::service_keys_limit, {{"most", keys_per_party_max}}});
  const auto life = key.valid_for > Duration{0} ? std::min(key.valid_for, without_end) : without_end;
  const auto created = book_.create(person, TokenRole::reader, life, key.service + " " + key.name);
  if (!created) return created.error();
  return std::pair(key_of(created->token), created->text);
}

bool ServiceKeys::has_keys_of_others(const Caller& caller, const ServiceName& service) const {
  return std::ranges::any_of(
      book_.list(), [&](const Token& token) { return key_of(token).service == service && !manages(caller, token); });
}

std::vector<ServiceKey> ServiceKeys::list(const Caller& caller) const {
  std::vector<ServiceKey> keys;
  for (const auto& token : book_.list()) {
    if (manages(caller, token)) keys.push_back(key_of(token));
  }
  std::ranges::sort(keys, {}, &ServiceKey::created);
  return keys;
}

Status ServiceKeys::revoke(const Caller& caller, const std::string& id) {
  if (std::ranges::count(list(caller), id, &ServiceKey::id) > 0) return book_.revoke(id);
  return not_found({ReasonCode::service_key_not_found, {{"key", id.substr(0, 8)}}});
}

Result<ServiceKey> ServiceKeys::find(std::string_view text) const {
  const auto token = book_.find(text);
  if (!token) return refusal(ReasonCode::service_key_invalid);
  return key_of(*token);
}

}  // namespace hansa::serving
