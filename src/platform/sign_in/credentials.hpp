// Credentials: the sign-ins and API tokens of a platform's people.
//
// A credential names only its person, whose role is looked up at each request, and is deleted with that person. What a
// token makes expires no later than the token, and is revoked with it. The store keeps only the hash of a secret.
// Any thread. A change is on disk when it returns.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/platform/orgs/records.hpp"

namespace hansa::platform {

class PlatformStore;
class Transaction;

struct Credential {
  std::string id;
  std::string person;
  std::string name;       // what it is for, in its maker's words
  bool is_token = false;  // else a sign-in
  bool reads_only = false;
  std::string parent;   // the id of the token with which this credential ends; empty: none
  std::string sponsor;  // the administrator whose link led to this credential, which ends with that role
  WallTime created;
  WallTime expires;
  std::string secret;   // set only in a credential that was just made
  bool resets = false;  // made by a password reset link, and no new password has been set yet
};

inline constexpr Duration token_life_usual = std::chrono::hours(24 * 30);
// Applies separately to a person's tokens, direct sign-ins and each token's sign-ins. A new sign-in evicts the oldest.
inline constexpr std::int64_t credentials_max = 20;

class Credentials {
 public:
  // Open the Directory first: the credentials refer to its table of people.
  static Result<std::unique_ptr<Credentials>> open(PlatformStore& store, std::function<WallTime()> clock);
  static bool is_secret(std::string_view text);

  // Signs in the person whom `identify` returns. If the sign-in fails, what `identify` changed in the store is undone,
  // so that a full disk does not use a link up.
  Result<Credential> sign_in(const std::function<Result<Person>()>& identify, const std::string& name, Duration life,
                             const Link& link = {});
  // Makes another sign-in from the credential `maker_id`. Both expire together.
  Result<Credential> sign_in_with(const std::string& maker_id, const std::string& name);
  // Without `life`, the token lasts for token_life_usual, or less if it stems from a token that expires sooner.
  Result<Credential> make_token(const std::string& maker_id, const std::string& name, bool reads_only,
                                std::optional<Duration> life);

  // Returns the id of the token that a link made with credential `id` must depend on (Link::token). Refuses a
  // credential that has a sponsor, since the link would outlast the sponsor's role.
  Result<std::string> token_for_link(const std::string& id) const;

  Result<Credential> find(std::string_view secret) const;
  // The newest first. An empty `person` lists the newest 1,000 tokens of all people, and as many sign-ins.
  Result<std::vector<Credential>> list(const std::string& person) const;
  // The newest 1,000 tokens and sign-ins of the organisation's members.
  Result<std::vector<Credential>> list_of_organisation(const std::string& organisation) const;
  // With an empty `person`, the credential may be anybody's.
  Status revoke(const std::string& person, const std::string& id);
  // Deletes a sign-in. Does nothing if `id` is a token.
  Status sign_out(const std::string& id);
  std::string address_of(const std::string& person) const;
  // Stores the mail address that an identity provider gave. A text that is not an address is ignored.
  Status note_address(const std::string& person, const std::string& address);

 private:
  friend class Passwords;
  static void end_other_sign_ins(Transaction& db, const Credential& kept);
  Credentials(PlatformStore& store, std::function<WallTime()> clock) : store_(store), clock_(std::move(clock)) {}
  WallTime after(Duration life) const;
  Result<Credential> with_id(Transaction& db, const std::string& id) const;
  Result<Credential> child_of(Transaction& db, const std::string& maker_id, const std::string& name) const;
  Result<Credential> add(Transaction& db, Credential made);

  PlatformStore& store_;
  std::function<WallTime()> clock_;
};

}  // namespace hansa::platform
