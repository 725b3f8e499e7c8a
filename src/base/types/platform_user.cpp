#include "hansa/types/platform_user.hpp"

namespace hansa {

static constexpr std::string_view platform_prefix = "org:";

static bool is_platform_id(std::string_view text, std::size_t size) {
  return text.size() == size && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string platform_user(std::string_view organisation, std::string_view person) {
  return std::string(platform_prefix).append(organisation).append(":").append(person);
}

bool is_platform_user(std::string_view user) {
  if (!user.starts_with(platform_prefix)) return false;
  user.remove_prefix(platform_prefix.size());
  const auto colon = user.find(':');
  return (colon == 0 || is_platform_id(user.substr(0, colon), organisation_id_size)) &&
         is_platform_id(user.substr(colon + 1), person_id_size);
}

std::string organisation_id_of(std::string_view user) {
  if (!is_platform_user(user)) return {};
  return std::string(user.substr(platform_prefix.size(), user.rfind(':') - platform_prefix.size()));
}

std::string person_id_of(std::string_view user) {
  return is_platform_user(user) ? std::string(user.substr(user.size() - person_id_size)) : std::string();
}

std::string party_of(const std::string& user) {
  return organisation_id_of(user).empty() ? user : user.substr(0, user.rfind(':'));
}

bool names_organisation_of(std::string_view name, std::string_view user) {
  return is_platform_user(user) && name == user.substr(0, user.rfind(':'));
}

}  // namespace hansa
