// Whether a reader would take one name for the other.
#pragma once

#include <string>

namespace hansa::platform {

// Case, width, spaces, punctuation and invisible characters make no difference. Nor do letters of the same shape, such
// as a Cyrillic "a" for a Latin one, or "0" for "O". Accents do.
bool look_alike(const std::string& one, const std::string& other);

}  // namespace hansa::platform
