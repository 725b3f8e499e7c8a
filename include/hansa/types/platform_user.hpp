// The user names of a platform's people: "org:ORGANISATION:PERSON", with ids of 8 and 16 hex digits.
//
// No local account has a colon in its name, and no token gets such a name. Jobs, charges and events carry the name, so
// they stay with the organisation when a person leaves. A newcomer has the name "org::PERSON".
#pragma once

#include <string>
#include <string_view>

namespace hansa {

inline constexpr std::size_t organisation_id_size = 8;
inline constexpr std::size_t person_id_size = 16;

// Builds a user name. With an empty `person` it returns the prefix of all names in the organisation.
std::string platform_user(std::string_view organisation, std::string_view person = {});
bool is_platform_user(std::string_view user);
// Both return an empty string for a user who is not on the platform.
std::string organisation_id_of(std::string_view user);
std::string person_id_of(std::string_view user);
// The party whose share of a resource this user draws on: "org:ORGANISATION", or else the user's own name.
std::string party_of(const std::string& user);
// Whether `name` is "org:ORGANISATION" for this user's organisation. In a filter, that matches all its users.
bool names_organisation_of(std::string_view name, std::string_view user);

}  // namespace hansa
