// Encodes a mail's subject in ASCII, as RFC 2047 requires for headers.
#pragma once

#include <string>
#include <string_view>

namespace hansa {

// Plain text stays as it is. Any other becomes encoded words with `separator` between them, and control characters
// become spaces.
std::string encode_subject(std::string_view text, std::string_view separator);

}  // namespace hansa
