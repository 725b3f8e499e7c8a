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
  std::string parent;   // the token that it ends with; empty: none
  std::string sponsor;  // the administrator whose link it stems from, and with whose role it ends; empty: none
  WallTime created;
  WallTime expires;
  std::string secret;   // only of one that was just made
  bool resets = false;  // it came by another's sign-in link, and has set no password yet
};

inline constexpr Duration token_life_usual = std::chrono::hours(24 * 30);
// Of one person: tokens, direct sign-ins, and sign-ins by each token. The oldest sign-in makes room.
inline constexpr std::int64_t credentials_max = 20;

class Credentials {
 public:
  // After the Directory, whose table of people it refers to.
  static Result<std::unique_ptr<Credentials>> open(PlatformStore& store, std::function<WallTime()> clock);
  static bool is_secret(std::string_view text);

  // For the person whom a provider or a link names. What `identify` changes in the store is undone if this fails, so
  // that a full disk uses no link up.
  Result<Credential> sign_in(const std::function<Result<Person>()>& identify, const std::string& name, Duration life,
                             const Link& link = {});
  // A further sign-in, which expires with its maker.
  Result<Credential> sign_in_with(const std::string& maker_id, const std::string& name);
  // Without a life: the usual one, or what the maker allows.
  Result<Credential> make_token(const std::string& maker_id, const std::string& name, bool reads_only,
                                std::optional<Duration> life);

  // Link::token of a sign-in link that is made with this credential. Refuses one that would outlast a sponsor.
  Result<std::string> token_for_link(const std::string& id) const;

  Result<Credential> find(std::string_view secret) const;
  // The newest first. Without a person: the newest 1,000 tokens of all people, and as many sign-ins.
  Result<std::vector<Credential>> list(const std::string& person) const;
  // The newest 1,000 tokens and sign-ins of its members.
  Result<std::vector<Credential>> list_of_organisation(const std::string& organisation) const;
  // Without a person: anybody's.
  Status revoke(const std::string& person, const std::string& id);
  // Leaves a token as it is.
  Status sign_out(const std::string& id);
  // Empty when the person has none.
  std::string address_of(const std::string& person) const;
  // As a provider names it. What is no mail address is ignored.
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
