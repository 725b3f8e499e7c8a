#include "src/clients/command/text/table.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

TEST(Table, ColumnsAreAsWideAsWhatIsInThem) {
  const Table table{.header = {"ID", "N", "NAME"},
                    .rows = {{"wujiang-1", Cell::number("5"), "a"}, {"gcl-2", Cell::number("42"), "bb"}}};
  EXPECT_EQ(table.text(false), "ID          N  NAME\nwujiang-1   5  a\ngcl-2      42  bb\n");
}

TEST(Table, CharactersCountNotBytes) {
  EXPECT_EQ(shown_width("grüß"), 4u);
  const Table table{.header = {}, .rows = {{"grüß", "x"}, {"abcde", "y"}}};
  EXPECT_EQ(table.text(false), "grüß   x\nabcde  y\n");
}

TEST(Table, ChineseNamesTakeTwoColumnsACharacter) {
  EXPECT_EQ(shown_width("苏州"), 4u);
  EXPECT_EQ(shown_width("e\u0301"), 1u);  // an accent of its own is shown on the letter before it
  const Table table{.header = {}, .rows = {{"苏州", "x"}, {"abcde", "y"}}};
  EXPECT_EQ(table.text(false), "苏州   x\nabcde  y\n");
}

TEST(Table, TextIsCutBetweenCharacters) {
  EXPECT_EQ(cut_to_width("苏州市", 5), "苏州");
  EXPECT_EQ(cut_to_width("abc", 2), "ab");
}

TEST(Table, NamesCantSpeakToTheTerminal) {
  EXPECT_EQ(harmless("a\u009b31mb"), "a?31mb");        // the one-character form of ESC [
  EXPECT_EQ(harmless("a\u202etxt.exe"), "a?txt.exe");  // turns the direction of writing
  EXPECT_EQ(harmless("gr\xfc\xdf"), "gr??");           // Latin-1
  const Table table{.header = {}, .rows = {{"a\033[31mb\nc"}}};
  EXPECT_EQ(table.text(true), "a?[31mb?c\n");
}

TEST(Table, ColoursAreForTerminals) {
  const Table table{.header = {}, .rows = {{Cell("RUNNING", Colour::good), "x"}}};
  EXPECT_EQ(table.text(false), "RUNNING  x\n");
  EXPECT_EQ(table.text(true), "\033[32mRUNNING\033[0m  x\n");
}

TEST(Times, AreShownInTheUsersZone) {
  setenv("TZ", "CST-8", 1);
  tzset();
  EXPECT_EQ(show_time("2026-03-01T08:34:56.125Z"), "2026-03-01 16:34:56");
  EXPECT_EQ(show_time(""), "-");
  EXPECT_DOUBLE_EQ(*parse_utc("2026-03-01T08:34:56.125Z"), 1'772'354'096.125);
  EXPECT_FALSE(parse_utc("yesterday").has_value());
}

}  // namespace
}  // namespace hansa::client
