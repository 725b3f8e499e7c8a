// Texts that would crash the TOML library are refused with their line, and valid texts that resemble them are read.
#include <gmock/gmock.h>

#include "src/base/toml/parse_toml.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {
namespace {

struct Toml : testing::Test {
  static std::string repeated(const std::string& part, int count = 50'000) {
    std::string text;
    for (int i = 0; i < count; ++i) text += part;
    return text;
  }
  static void expect_refused(const std::string& text, const std::string& why) {
    const auto policy = parse_policy(text, "/x.toml");
    const auto config = parse_config(text, "/x.toml");
    ASSERT_FALSE(policy.ok() || config.ok()) << text.substr(0, 40);
    EXPECT_THAT(policy.error().text, testing::HasSubstr(why));
    EXPECT_THAT(config.error().text, testing::HasSubstr(why));
  }
};

TEST_F(Toml, EveryKindOfDeepNestingIsRefused) {
  const auto key = repeated("a.") + "a";
  for (const auto& text : {key + " = 1", "[" + key + "]", "[[" + key + "]]", repeated("'=' .") + "a = 1",
                           "a = " + repeated("["), "a = " + repeated("[{a=")})
    expect_refused("# it's deep\n" + text, "/x.toml:2: this is nested too deeply");
}

TEST_F(Toml, NoStringHidesADeepKeyThatFollowsIt) {
  for (const std::string value : {R"("#")", R"("\"")", R"("\\")", R"('\')", R"("")", R"("""a"""")", "'''\n'a'''''"})
    expect_refused("x = {y = " + value + ", " + repeated("a.") + "a = 1}", "nested too deeply");
}

TEST_F(Toml, DotsAndBracketsInValuesAndCommentsHaveNoLimit) {
  const auto many = repeated("[.太", 3'000);
  for (const auto& text : {"# " + many, "a = '" + many + "'", "a = \"\"\"\n\"" + many + R"(""")",
                           "a = [" + repeated("[1.5],", 3'000) + "]"})
    EXPECT_TRUE(parse_toml(text, "x").ok()) << text.substr(0, 40);
}

TEST_F(Toml, TheDeepestTextThatIsAllowedIsRead) {
  const auto key = repeated("a.", 31) + "a = ";
  EXPECT_TRUE(parse_toml(key + repeated("{" + key, 32) + "1" + repeated("}", 32), "x").ok());
  expect_refused("a." + key + "1", "a key may have 32 parts");
}

TEST_F(Toml, TextsThatBreakTheLibrarysAssumptionsAreOrdinaryMistakes) {
  for (const auto* text : {"[=", "[[.", "a = [}", "a = 1979-05-27T:"}) expect_refused(text, "/x.toml:1: ");
  expect_refused("a = ['b'、'c']", "/x.toml:1: '、' is allowed only in quotes");
  expect_refused("\n# caf\xe9", "/x.toml:2: this line is not UTF-8");
}

TEST_F(Toml, APolicyMayBeUtf16) {
  std::string wide = "\xff\xfe";
  for (const char letter : std::string("[prices]\r\ncpu = 2\r\n")) wide += {letter, '\0'};
  EXPECT_TRUE(parse_policy(wide, "policy.toml").ok());
}

}  // namespace
}  // namespace hansa
