#include "src/platform/sign_in/password_hash.hpp"

#include <sodium.h>

#include <algorithm>
#include <set>

#include "messages/limits.hpp"
#include "messages/sign_in.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/text/folded_text.hpp"

namespace hansa::platform {

Status check_new_password(const std::string& password, const std::string& email) {
  constexpr int letters_min = 10;
  const auto text = folded_text(password);
  if (std::ranges::count_if(text, [](unsigned char c) { return (c & 0xC0) != 0x80; }) < letters_min)
    return usage_error({ReasonCode::password_short, {{"least", letters_min}}});
  const auto guesses = email + " 01234567890123456789 qwertyuiop123 abcdefghijklmnop password123456 1q2w3e4r5t6y";
  if (guesses.find(text) != guesses.npos || std::set(text.begin(), text.end()).size() < 4)
    return usage_error(ReasonCode::password_plain);
  return success();
}

Result<std::string> hash_password(const std::string& password) {
  ensure_sodium();
  const auto text = folded_text(password, LetterCase::kept);
  char hash[crypto_pwhash_argon2id_STRBYTES];
  if (crypto_pwhash_argon2id_str(hash, text.data(), text.size(), crypto_pwhash_argon2id_OPSLIMIT_INTERACTIVE,
                                 crypto_pwhash_argon2id_MEMLIMIT_INTERACTIVE) != 0)
    return overloaded({ReasonCode::too_many_at_once, {{"what", "sign-ins"}}});
  return std::string(hash);
}

bool matches_hash(const std::string& password, const std::string& hash) {
  if (hash.empty()) return static_cast<void>(hash_password(password)), false;
  const auto text = folded_text(password, LetterCase::kept);
  return crypto_pwhash_argon2id_str_verify(hash.c_str(), text.data(), text.size()) == 0;
}

}  // namespace hansa::platform
