// What a platform knows of its organisations, their people, and the links that invite people.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "hansa/types/time.hpp"

namespace hansa::platform {

inline constexpr std::size_t name_bytes_max = 200;

enum class OrgState : std::uint8_t { pending, approved, rejected, suspended };  // stored by number
constexpr std::string_view to_word(OrgState state) {
  constexpr std::string_view words[] = {"pending", "approved", "rejected", "suspended"};
  return words[static_cast<std::size_t>(state)];
}

struct Registration {
  std::string name;
  std::string contact;
  std::string registry_number;  // such as the Unified Social Credit Code
  std::string purpose;
};

struct Organisation : Registration {
  std::string id;
  OrgState state = OrgState::pending;
  std::string reason;  // why the operator rejected or suspended it
  WallTime registered;
  std::int64_t members = 0;

  bool was_approved() const { return state == OrgState::approved || state == OrgState::suspended; }
};

// A person as an identity provider describes them.
struct Identity {
  std::string issuer;  // empty for a person who came by a link, without a provider
  std::string subject;
  std::string name;  // for display only
};

// A person who gave no name has the id as the name.
struct Person : Identity {
  std::string id;
  std::string organisation;  // its id; empty: none
  bool is_administrator = false;
  WallTime since;
};

// A newcomer link lets a person register an organisation. A sign_in link lets a person without a provider back in.
enum class LinkKind : std::uint8_t { newcomer, member, administrator, sign_in };  // stored by number
constexpr std::string_view to_word(LinkKind kind) {
  constexpr std::string_view words[] = {"newcomer", "member", "administrator", "sign_in"};
  return words[static_cast<std::size_t>(kind)];
}

// A link of invitation works once.
struct Link {
  std::string id;
  LinkKind kind = LinkKind::newcomer;
  std::string organisation;
  std::string person;   // the person whom a sign_in link signs in
  std::string name;     // the name of the invited person
  std::string made_by;  // the link's creator, empty for an operator; losing the role voids the link
  std::string token;    // the API token that made the link, if any; revoking it ends the link's sign-in
  WallTime expires;
  std::string secret;  // set only in a link that was just made
};

}  // namespace hansa::platform
