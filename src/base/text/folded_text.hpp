// Normalises Unicode text, so that different spellings of a name compare equal. Users of this header link utf8proc.
#pragma once

#include <utf8proc.h>

#include <cstdlib>
#include <memory>
#include <string>

namespace hansa {

enum class LetterCase : bool { kept, folded };

// Applies Unicode's NFKC, and removes invisible characters. Text that is not UTF-8 is returned unchanged.
inline std::string folded_text(const std::string& text, LetterCase letters = LetterCase::folded) {
  const int options = UTF8PROC_COMPOSE | UTF8PROC_COMPAT | UTF8PROC_IGNORE |
                      (letters == LetterCase::folded ? UTF8PROC_CASEFOLD : UTF8PROC_STABLE);
  utf8proc_uint8_t* mapped = nullptr;
  const auto size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &mapped,
                                 static_cast<utf8proc_option_t>(options));
  const std::unique_ptr<void, void (*)(void*)> owned(mapped, std::free);
  return size < 0 ? text : std::string(mapped, mapped + size);
}

}  // namespace hansa
