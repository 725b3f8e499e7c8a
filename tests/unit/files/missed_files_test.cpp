// Which of the names that a run did not find are files that it would have found at home.
#include "src/files/inputs/missed_files.hpp"

#include <gmock/gmock.h>

#include <filesystem>

#include "src/base/os/miss_list.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class MissedFileSearch : public testing::Test {
 protected:
  // Makes the files, and checks a list with these paths.
  FilesAtHome check(const std::vector<std::string>& files, const std::vector<std::string>& paths,
                    MissKind kind = MissKind::sought) {
    for (const auto& file : files) top_.write(file, "");
    std::string records;
    for (const auto& path : paths) records += miss_record(kind, path);
    return find_missed_files(records, job_, at("account"));
  }
  std::string at(const std::string& path) const { return top_.path() + "/" + path; }

  test::TemporaryFolder top_;
  JobHome job_{.folder = at("home/work"), .users_home = at("home")};
};

TEST_F(MissedFileSearch, AFileCountsOnceAndOnlyIfItExistsAtHome) {
  std::filesystem::create_directories(at("empty"));
  const auto found = check({"data/a", "home/b"}, {at("data/a"), at("data/b"), "~/b", at("home/b"), at("empty")});
  EXPECT_THAT(found.files, ElementsAre(at("data/a"), at("home/b")));
}

TEST_F(MissedFileSearch, SettingsAreToldFromDataAndCachesDoNotCount) {
  const auto found = check({"home/.gitconfig", "home/R/x", "home/.cache/pip/x", "home/.cache/huggingface/x"},
                           {"~/.gitconfig", "~/R", "~/.cache/pip", "~/.cache/huggingface", "/proc/self"});
  EXPECT_THAT(found.settings, ElementsAre(at("home/.gitconfig"), at("home/R")));
  EXPECT_THAT(found.files, ElementsAre(at("home/.cache/huggingface")));
}

TEST_F(MissedFileSearch, AfterTheConsentASettingStopsTheRunButCredentialsStillOnlyWarn) {
  job_.misses = MissRules{.stops_for_settings = true};
  const auto found =
      check({"home/.gitconfig", "home/.netrc", "home/hansa.toml"}, {"~/.gitconfig", "~/.netrc", "~/hansa.toml"});
  EXPECT_THAT(found.files, ElementsAre(at("home/.gitconfig")));
  EXPECT_THAT(found.settings, ElementsAre(at("home/.netrc")));
}

TEST_F(MissedFileSearch, InTheFolderOnlyFilesCountThatItsCopyLeftOut) {
  top_.write("home/work/.hansaignore", "large\n__pycache__\n");
  const auto found = check({"home/work/large", "home/work/.netrc", "home/work/later", "home/work/__pycache__/x"},
                           {"./large", "./.netrc", "./later", "./__pycache__"});
  EXPECT_THAT(found.files, ElementsAre(at("home/work/large"), at("home/work/.netrc")));
}

TEST_F(MissedFileSearch, InAWritableMountTheResultOfAnotherTaskDoesNotCount) {
  job_.mounts = {{.source = at("runs"), .path = at("runs"), .writable = true, .is_copied = true}};
  top_.write("runs/.hansaignore", "large\n");
  const auto found = check({"runs/large", "runs/later"}, {at("runs/large"), at("runs/later")});
  EXPECT_THAT(found.files, ElementsAre(at("runs/large")));
}

TEST_F(MissedFileSearch, TheHomeFolderOfPasswdIsToldFromThatOfTheVariable) {
  const auto found = check({"account/.sqliterc", "home/.m2"}, {"~/.account-home/.sqliterc", "~/.account-home/.m2"});
  EXPECT_THAT(found.settings, ElementsAre(at("account/.sqliterc")));
}

TEST_F(MissedFileSearch, AListingMissesTheNamesThatWereNotSent) {
  job_.mounts = {{.path = at("data/human/genes")}};
  EXPECT_THAT(check({"data/human/genes"}, {at("data")}, MissKind::listed).files, IsEmpty());
  EXPECT_THAT(check({"data/mouse"}, {at("data")}, MissKind::listed).files, ElementsAre(at("data/mouse")));
}

TEST_F(MissedFileSearch, AHostCanNameOnlyPlainPathsAndOnlyAFew) {
  EXPECT_THAT(check({"home/b"}, {"./../b", "~/work/../b", "b", "", "~b", "/" + at("home/b")}).files, IsEmpty());
  std::vector<std::string> files;
  std::vector<std::string> paths;
  for (int i = 0; i < 50; ++i) paths.push_back(at(files.emplace_back("data/" + std::to_string(i))));
  EXPECT_EQ(check(files, paths).files.size(), MissedFiles::paths_max);
  EXPECT_TRUE(check({}, {""}, MissKind::broken).is_list_broken);
}

}  // namespace
}  // namespace hansa::staging
