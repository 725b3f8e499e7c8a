// Every case answers as `git check-ignore` does for a .gitignore of the same text.
#include <gmock/gmock.h>

#include "src/files/inputs/ignore_files.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

using ::testing::HasSubstr;

// A path that ends with '/' is a folder. Folders are asked about first, as in a walk.
bool ignores(const std::string& text, std::string path) {
  test::TemporaryFolder folder;
  folder.write(ignore_file_name, text);
  IgnoreFiles files(folder.path());
  const bool is_folder = path.ends_with('/');
  if (is_folder) path.pop_back();
  for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (files.ignores(path.substr(0, slash), true)) return true;
  }
  const bool ignored = files.ignores(path, is_folder);
  EXPECT_TRUE(files.problem().ok()) << files.problem().error().text;
  return ignored;
}

struct IgnoreCase {
  const char* rules;
  const char* path;
  bool ignored;
};

TEST(IgnoreRules, MeanWhatTheyMeanToGit) {
  const IgnoreCase cases[] = {
      {"*.o", "a.o", true},
      {"*.o", "deep/er/a.o", true},
      {"*.o", ".o", true},  // unlike in a shell
      {"build/", "build/", true},
      {"build/", "build", false},  // a file of that name
      {"build/", "src/build/x", true},
      {"/build", "build", true},
      {"/build", "src/build", false},
      {"src/*.c", "src/a.c", true},
      {"src/*.c", "lib/src/a.c", false},
      {"src/*.c", "src/x/a.c", false},
      {"**/log", "log", true},
      {"**/log", "a/b/log", true},
      {"a/**/z", "a/z", true},
      {"a/**/z", "a/b/c/z", true},
      {"a/**", "a/b", true},
      {"a/**", "a/", false},
      {"a**z", "a/z", false},
      {"*.log\n!keep.log", "keep.log", false},
      {"!keep.log\n*.log", "keep.log", true},
      {"out/\n!out/keep", "out/keep", true},  // its folder is left out
      {"out/*\n!out/keep", "out/keep", false},
      {"# notes", "# notes", false},
      {"\\#x", "#x", true},
      {"\\!x", "!x", true},
      {"a\\ ", "a ", true},
      {"a   ", "a", true},
      {" a", "a", false},
      {"a b", "a b", true},
      {"x[0-3]", "x2", true},
      {"x[!0-3]", "x2", false},
      {"x[[:digit:]]", "x2", true},
      {"x[", "x[", false},
      {"\\*", "x", false},
      {"\\*", "*", true},
      {"\n\n  \n", "x", false},
      {"größe", "größe", true},
  };
  for (const auto& one : cases)
    EXPECT_EQ(ignores(one.rules, one.path), one.ignored) << one.rules << " and " << one.path;
}

TEST(IgnoreRules, AreReadAsPeopleSaveThem) {
  for (const std::string text : {"*.o\nbuild/\n", "*.o\nbuild/", "*.o\r\nbuild/\r\n", "\xEF\xBB\xBF*.o\r\nbuild/",
                                 "*.o\rbuild/\r", "*.o \t\nbuild/ \n", "\n\n*.o\n\nbuild/\n\n"}) {
    EXPECT_TRUE(ignores(text, "a.o")) << text;
    EXPECT_TRUE(ignores(text, "build/")) << text;
    EXPECT_FALSE(ignores(text, "a.c")) << text;
  }
}

TEST(IgnoreRules, TextThatIsNotUtf8IsRefusedAndNotMisread) {
  const std::string utf16("\xFF\xFE*\0.\0o\0", 8);
  EXPECT_THAT(IgnoreRules::parse(utf16).error().text, HasSubstr("UTF-16"));
  EXPECT_THAT(IgnoreRules::parse("*.o\ngr\xF6\xDF"
                                 "e\n")
                  .error()
                  .text,
              HasSubstr("line 2 is not UTF-8"));
}

TEST(IgnoreFiles, TheNearestOneDecides) {
  test::TemporaryFolder folder;
  folder.write(ignore_file_name, "*.log\n/top\n");
  folder.write(std::string("a/") + ignore_file_name, "!keep.log\n/top\n");
  IgnoreFiles files(folder.path());
  EXPECT_TRUE(files.ignores("a/x.log", false));
  EXPECT_FALSE(files.ignores("a/keep.log", false));
  EXPECT_TRUE(files.ignores("keep.log", false));
  EXPECT_TRUE(files.ignores("a/top", false));
  EXPECT_FALSE(files.ignores("b/top", false));
}

}  // namespace
}  // namespace hansa::staging
