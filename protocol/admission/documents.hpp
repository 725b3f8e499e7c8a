// The names under which the store keeps what is known of other sites.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/ids.hpp"

namespace hansa::documents {

inline constexpr const char* charter = "trust/charter";
inline constexpr std::string_view statements = "trust/statement/";
inline constexpr std::string_view invitations = "trust/invitation/";
inline constexpr std::string_view bans = "trust/ban/";
inline constexpr std::string_view expiries = "trust/expired/";
inline constexpr std::string_view addresses = "trust/address/";
inline constexpr std::string_view reputations = "trust/reputation/";
inline constexpr std::string_view stores = "stores/known/";
inline constexpr const char* shares = "shares/usage";
inline constexpr std::string_view marks = "stores/mark/";

// Of a journal that is used in the place of another: which stores it had before, and when each was copied; its jobs
// that may have run since; and members that an operator declared dead, whose answer is not waited for.
inline constexpr std::string_view former_stores = "restored/store/";
inline constexpr std::string_view restored_jobs = "restored/job/";
inline constexpr std::string_view excused_members = "restored/without/";
// The number of its last job, until all members have named the later ones.
inline constexpr const char* last_copied_job = "restored/last_job";
// The peers that have listened to a restored site, each with the store that the site had then.
inline constexpr std::string_view listeners = "stores/listener/";
// Likewise those that do not listen yet, because they hear another daemon of the site.
inline constexpr std::string_view refusers = "stores/refuser/";
// A restored site has found its original alive. The daemon does not start until an operator removes this.
inline constexpr const char* held = "journal/held";
// When a backup was made, in milliseconds.
inline constexpr const char* copied_at = "journal/copied_at";
// Where the journal lies: a copy of its file lies elsewhere.
inline constexpr const char* place = "journal/place";
// In its place, once a peer has proved that the journal is a copy.
inline constexpr const char* outdated = "past";

template <class Id>
std::string named(std::string_view prefix, const Id& id) {
  return std::string(prefix) + to_hex(id);
}

}  // namespace hansa::documents
