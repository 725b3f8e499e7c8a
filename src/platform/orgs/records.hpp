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
  std::string reason;  // the operator's, for a rejection or suspension
  WallTime registered;
  std::int64_t members = 0;

  bool was_approved() const { return state == OrgState::approved || state == OrgState::suspended; }
};

// Who somebody is, by the word of a provider.
struct Identity {
  std::string issuer;  // empty: this site, by a link
  std::string subject;
  std::string name;  // only shown
};

// One who gave no name has the id as the name.
struct Person : Identity {
  std::string id;
  std::string organisation;  // its id; empty: none
  bool is_administrator = false;
  WallTime since;
};

// newcomer: to register an organisation. sign_in: for a person without a provider who has signed out.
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
  std::string person;   // whom it signs in
  std::string name;     // for whom it is meant
  std::string made_by;  // a person, with whose role it ends; empty: an operator
  std::string token;    // the id of the maker's token, with which a sign-in by the link ends; empty: none
  WallTime expires;
  std::string secret;  // only of a link that was just made
};

}  // namespace hansa::platform
