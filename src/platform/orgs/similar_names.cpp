#include "src/platform/orgs/similar_names.hpp"

#include <string_view>
#include <utility>

#include "src/base/text/folded_text.hpp"

namespace hansa::platform {
namespace {

// Each letter on the left looks like the one at its place on the right.
constexpr std::pair<std::u32string_view, std::u32string_view> same_shapes[] = {
    {U"I1|0ıɑɡǀɩ", U"lllOiagli"},                            // Latin and digits
    {U"АВЕЅІЈКМНОРСТХУҮԚԜӀЁЇЗ", U"ABESlJKMHOPCTXYYQWlËÏ3"},  // Cyrillic capitals
    {U"аеѕіјорсхуүԛԝӏԁһѵёїк", U"aesijopcxyyqwldhvëïk"},      // Cyrillic small letters
    {U"ΑΒΕΖΗΙΚΜΝΟΡΤΥΧ", U"ABEZHlKMNOPTYX"},                  // Greek capitals
    {U"αικνορυχγϳ", U"aikvopuxyj"},                          // Greek small letters
    {U"օոսհՕՍ", U"onuhOU"},                                  // Armenian
    {U"ᎪᏴᏟᎠᎬᏀᎻᎫᏦᏞᎷᏢᏚᎢᏙᎳᏃ", U"ABCDEGHJKLMPSTVWZ"},            // Cherokee
    {U"ーエカタトニハロ囗〇", U"一工力夕卜二八口口O"},       // Katakana, and Chinese characters of nearly equal shape
};

utf8proc_int32_t usual_shape(utf8proc_int32_t letter) {
  for (const auto& [rare, usual] : same_shapes) {
    if (const auto at = rare.find(static_cast<char32_t>(letter)); at != rare.npos)
      return static_cast<utf8proc_int32_t>(usual[at]);
  }
  return letter;
}

bool tells_names_apart(utf8proc_int32_t letter) {
  return std::string_view("LMN").contains(utf8proc_category_string(letter)[0]);
}

std::u32string shape_of(const std::string& name, LetterCase letters) {
  const auto text = folded_text(name, letters);
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  std::u32string shape;
  utf8proc_int32_t letter = 0;
  for (utf8proc_ssize_t at = 0, size = 0; (size = utf8proc_iterate(bytes + at, std::ssize(text) - at, &letter)) > 0;
       at += size) {
    const auto usual = utf8proc_tolower(usual_shape(letter));
    if (tells_names_apart(usual)) shape += usual == 'm' ? U"rn" : std::u32string(1, static_cast<char32_t>(usual));
  }
  return shape;
}

}  // namespace

// Compares with and without case folding: "I" looks like both "i" and "l", but those two do not look alike.
bool look_alike(const std::string& one, const std::string& other) {
  return shape_of(one, LetterCase::folded) == shape_of(other, LetterCase::folded) ||
         shape_of(one, LetterCase::kept) == shape_of(other, LetterCase::kept);
}

}  // namespace hansa::platform
