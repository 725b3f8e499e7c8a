#include "hansa/types/utf8.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

TEST(Utf8, TextOfAnyScriptIsUtf8) {
  for (const std::string text : {"", "taihu", "grüß", "太湖", "𝄞", "\x7f"}) EXPECT_TRUE(is_utf8(text)) << text;
}

TEST(Utf8, ATextIsCutBetweenCharacters) {
  EXPECT_EQ(cut_to_bytes("a太湖", 6), "a太");
  EXPECT_EQ(cut_to_bytes("a太湖", 7), "a太湖");
  EXPECT_EQ(cut_to_bytes("𝄞", 3), "");
  EXPECT_EQ(cut_to_bytes("taihu", 3), "tai");
  EXPECT_EQ(cut_to_bytes("taihu", 99), "taihu");
}

TEST(Utf8, TheFirstByteThatDoesNotBelongIsFound) {
  EXPECT_EQ(utf8_length("caf\xe9"), 3u);
  EXPECT_EQ(utf8_length("grüß \xff then"), 7u);
}

TEST(Utf8, OverlongFormsSurrogatesAndHalvesAreNot) {
  for (const std::string text : {"\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xe5\xa4", "\x80"}) {
    EXPECT_FALSE(is_utf8(text)) << shown_as_utf8(text);
  }
}

TEST(Utf8, OtherBytesAreShownByTheirNumbers) {
  EXPECT_EQ(shown_as_utf8("caf\xe9 für \xff\xfe"), "caf\\xE9 für \\xFF\\xFE");
  EXPECT_EQ(shown_as_utf8("太湖"), "太湖");
}

TEST(TextOfFile, IsTheSameHoweverAnEditorSavedIt) {
  const std::string text = "h\xC3\xA9 \xE8\x8B\x8F \xF0\x9F\x9A\x80\n";
  EXPECT_EQ(text_of_file(text), text);
  EXPECT_EQ(text_of_file("\xEF\xBB\xBF" + text), text);
  const std::string little("\xFF\xFEh\0\xE9\0 \0\xCF\x82 \0\x3D\xD8\x80\xDE\n\0", 18);
  const std::string big("\xFE\xFF\0h\0\xE9\0 \x82\xCF\0 \xD8\x3D\xDE\x80\0\n", 18);
  EXPECT_EQ(text_of_file(little), text);
  EXPECT_EQ(text_of_file(big), text);
}

TEST(TextOfFile, HalfACharacterIsReplaced) {
  EXPECT_EQ(text_of_file(std::string("\xFF\xFE\x3D\xD8", 4)), "\xEF\xBF\xBD");
  EXPECT_EQ(text_of_file(std::string("\xFF\xFE\x80\xDE\x41", 5)), "\xEF\xBF\xBD");
}

}  // namespace
}  // namespace hansa
