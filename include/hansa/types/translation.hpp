// Texts of the command that people read in their language. xgettext finds them by the two marks here, and the build
// fails while src/clients/command/text/chinese.po lacks one. Reasons have sentences of their own (reason.hpp).
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

// Marks a text in a table of constants; tr() translates it when it is shown.
#define N_(text) text

namespace hansa {

// Values fill the {} of the English text in order. A translation can reorder them as {1}, {2}.
struct Translation {
  std::string_view english;
  std::string_view other;
};

// Sets the process's translations; call it before threads start. Without them, as in the daemon, texts stay English.
void use_catalogue(std::span<const Translation> catalogue);

std::string translate(std::string_view source, std::initializer_list<std::string_view> values);

// tr("unknown option --{}", name). The values are never translated.
template <class... Texts>
std::string tr(std::string_view source, const Texts&... values) {
  return translate(source, {std::string_view(values)...});
}

}  // namespace hansa
