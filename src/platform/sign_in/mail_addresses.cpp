#include "src/platform/sign_in/mail_addresses.hpp"

#include <cctype>

#include "src/base/text/folded_text.hpp"
#include "src/base/text/split.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {

static constexpr const char* address_letters = "abcdefghijklmnopqrstuvwxyz0123456789@._+-";

std::string mail_address(const std::string& typed) {
  const std::string text(trimmed(folded_text(typed)));
  const auto at = text.find('@');
  if (at == text.npos || at != text.rfind('@') || text.find_first_not_of(address_letters) != text.npos) return {};
  const bool is_whole = std::isalnum(text.front()) != 0 && std::isalnum(text.back()) != 0;
  return is_whole && text.size() <= 254 && text.find('.', at + 2) != text.npos ? text : "";
}

// An organisation's contact is free text, which may also hold a name and a phone number.
static std::string first_address_in(const std::string& contact) {
  const auto text = folded_text(contact);
  const auto at = text.find('@');
  const auto begin = text.find_last_not_of(address_letters, at) + 1;
  return mail_address(text.substr(begin, text.find_first_not_of(address_letters, at) - begin));
}

std::set<std::string> addresses_of(PlatformStore& store, const std::string& organisation, const std::string& member) {
  const auto found = store.transact([&](Transaction& db) {
    auto rows =
        db.rows("SELECT email FROM people WHERE id = ? AND organisation = ? AND email != ''", {member, organisation});
    if (rows.empty()) {
      rows = db.rows(
          "SELECT email FROM people WHERE organisation = ?1 AND is_administrator "
          "UNION SELECT contact FROM organisations WHERE id = ?1",
          {organisation});
    }
    return Result(std::move(rows));
  });
  std::set<std::string> addresses;
  if (!found) return addresses;
  for (const auto& row : *found) addresses.insert(first_address_in(row.text(0)));
  addresses.erase("");
  return addresses;
}

}  // namespace hansa::platform
