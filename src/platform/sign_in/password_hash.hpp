// Hashes passwords with libsodium's Argon2id: 64 MiB and two passes each. Full-width letters count as ordinary ones.
#pragma once

#include <string>

#include "hansa/types/result.hpp"

namespace hansa::platform {

Status check_new_password(const std::string& password, const std::string& email);
// The returned text includes the salt and the cost parameters.
Result<std::string> hash_password(const std::string& password);
// Takes just as long for an empty `hash`, so that the timing does not tell who has an account.
bool matches_hash(const std::string& password, const std::string& hash);

}  // namespace hansa::platform
