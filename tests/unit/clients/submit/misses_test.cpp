// Which personal settings may leave, which folders a host shows, and what is proposed for missed files.
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "hansa/types/misses.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/missed_plan.hpp"
#include "src/clients/command/submit/shown_folders.hpp"
#include "src/clients/command/submit/submit_misses.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

struct LivedInHome : testing::Test {
  LivedInHome() {
    ::setenv("HOME", home.path().c_str(), 1);
    home.write("project/job.sh", "");
  }
  ~LivedInHome() override { ::setenv("HOME", real_home.c_str(), 1); }

  std::string below_home(const std::string& path) const { return path.substr(home.path().size() + 1); }
  std::vector<std::string> settings_that_leave() const {
    std::vector<std::string> names;
    for (const auto& setting : personal_settings_in(home.path())) {
      if (why_setting_stays(setting).empty()) names.push_back(below_home(setting.path));
    }
    return names;
  }
  MissedPlan plan(const std::string& path, std::size_t tasks = 1) const {
    return plan_for_missed({.paths = {path}, .folder = home.path("project"), .tasks = tasks, .has_system = true},
                           KeptModules(nlohmann::json::object(), {}));
  }
  std::vector<std::string> proposed_for(const std::string& name) const {
    std::vector<std::string> names;
    for (const auto& each : plan(home.path(name)).mounts)
      names.push_back(below_home(each.mount.source) + (each.mount.writable ? ":rw" : ""));
    return names;
  }
  std::string why_not_proposed(const std::string& path) const {
    const auto refused = plan(path);
    EXPECT_THAT(refused.mounts, IsEmpty()) << path;
    return refused.left_out.empty() ? "" : refused.left_out.begin()->second;
  }
  FolderClues clues() const { return {.home = home.path(), .user = "ana", .job_folder = home.path("project")}; }

  const std::string real_home = from_environment("HOME");
  test::TemporaryFolder home;
};

TEST_F(LivedInHome, SettingsAndLibrariesLeaveButNoHistoryCacheKeyOrProject) {
  for (const auto* name :
       {".Rprofile", ".config/matplotlib/matplotlibrc", "R/x86_64-pc-linux-gnu-library/4.2/zoo/INDEX",
        "R/thesis/notes.R", ".Rhistory", ".cache/pip/wheel", ".netrc", ".fetchmailrc"})
    home.write(name, "x\n");
  home.write(".gitconfig", "[user]\n  name = Ana\n[credential]\n  helper = store\n");
  EXPECT_THAT(settings_that_leave(), UnorderedElementsAre(".Rprofile", ".config/matplotlib/matplotlibrc", ".gitconfig",
                                                          "R/x86_64-pc-linux-gnu-library"));
}

TEST_F(LivedInHome, ASettingWithASecretStaysInAnySyntax) {
  home.write(".Rprofile", "Sys.setenv(GITHUB_PAT = \"abc\")\n");
  home.write(".Renviron", "OPENAI_API_KEY=abc\n");
  home.write(".gitconfig", "[http]\n  extraHeader = Authorization: Basic abc\n");
  home.write(".config/git/config", "[url \"https://ana:abc@example.org/\"]\n");
  home.write(".condarc", "channels:\n  - https://conda.example.org/t/abc/lab\n");
  home.write(".cshrc", "setenv HF_TOKEN abc\n");
  home.write(".bashrc", std::string(300'000, '#') + "\nexport HF_TOKEN=abc\n");
  home.write(".astropy/config/astropy.cfg", "password = abc\n");
  home.write(".ssh/profile", "x\n");
  std::filesystem::create_symlink(home / ".ssh/profile", home / ".profile");
  EXPECT_EQ(personal_settings_in(home.path()).size(), 9U);
  EXPECT_THAT(settings_that_leave(), IsEmpty());
}

TEST_F(LivedInHome, TheFoldersOfSettingsAndSearchPathsAreShownIfTheyExist) {
  for (const auto* name : {".config/x", "bin/x", "blast/x", "grids/europe.tif", ".ssh/x"}) home.write(name, "");
  home.write(".ncbirc", "[BLAST]\nBLASTDB=" + home.path("blast") + "\n");
  auto given = clues();
  given.settings = {home.path(".ncbirc")};
  given.variables = {{"PATH", "/usr/bin:" + home.path("bin") + ":" + home.path("absent") + ":" + home.path("project")},
                     {"GRID", home.path("grids/europe.tif")},
                     {"KEYS", home.path(".ssh")},
                     {"HOME", home.path()}};
  auto shown = folders_to_show(given);
  std::erase_if(shown, [&](const auto& path) { return path.starts_with('/') && !path.starts_with(home.path()); });
  EXPECT_THAT(shown, ElementsAre("~/.config", home.path("bin"), home.path("blast"), home.path("grids")));
}

TEST_F(LivedInHome, EachFolderAtTheTopOfTheMachineIsShownWhateverItsName) {
  for (const auto* name : {"machine/apps/gcc/x", "machine/public/x"}) home.write(name, "");
  auto given = clues();
  given.root = home.path("machine");
  EXPECT_THAT(folders_to_show(given), testing::IsSupersetOf({home.path("machine/apps"), home.path("machine/public")}));
}

TEST_F(LivedInHome, AFolderOfTheAutomounterIsShownOnlyOnceItIsMounted) {
  home.write("auto/lab/x", "");
  auto given = clues();
  given.variables = {{"LAB", home.path("auto/lab")}};
  given.mount_table = "/dev/sda1 / ext4 rw 0 0\nauto.data " + home.path("auto") + " autofs rw 0 0\n";
  EXPECT_THAT(folders_to_show(given), testing::Not(testing::Contains(home.path("auto/lab"))));
  given.mount_table += "server:/lab " + home.path("auto/lab") + " nfs4 rw 0 0\n";
  EXPECT_THAT(folders_to_show(given), testing::Contains(home.path("auto/lab")));
}

TEST_F(LivedInHome, NoMoreFoldersAreShownThanAHostTakes) {
  auto given = clues();
  for (int i = 0; i < 70; ++i) {
    home.write("tools/" + std::to_string(i) + "/x", "");
    given.variables["PATH"] += home.path("tools/" + std::to_string(i)) + ":";
  }
  EXPECT_EQ(folders_to_show(given).size(), MissRules::shown_folders_max);
}

TEST_F(LivedInHome, AMissedPartOfADatabaseBringsTheOthersButNotItsLargeNeighbour) {
  for (const auto* name : {"mouse.nin", "mouse.nhr", "mouse.00.nsq", "mouser.nin", "large.nsq"})
    home.write(std::string("blast/") + name, "x");
  EXPECT_THAT(proposed_for("blast/mouse.nin"), ElementsAre("blast"));
  std::filesystem::resize_file(home / "blast/large.nsq", 60U << 20);
  EXPECT_THAT(proposed_for("blast/mouse.nin"), ElementsAre("blast/mouse.00.nsq", "blast/mouse.nhr", "blast/mouse.nin"));
}

TEST_F(LivedInHome, NoCredentialIsProposedByItselfAsASiblingInAFolderOrThroughALink) {
  for (const auto* name : {".ssh/config", ".psql_history", "lab/db.csv", "lab/db.pem"}) home.write(name, "x\n");
  home.write("lab/db.ini", "password = abc\n");
  std::filesystem::create_symlink(home / ".ssh/config", home / "link");
  for (const auto* name : {".ssh", ".ssh/config", ".psql_history", "lab", "lab/db.ini", "link"})
    EXPECT_THAT(why_not_proposed(home.path(name)), HasSubstr("keys")) << name;
  EXPECT_THAT(proposed_for("lab/db.csv"), ElementsAre("lab/db.csv"));
}

TEST_F(LivedInHome, MissedSettingsAreMountedOneByOneSoThatTheirFolderStaysWritable) {
  home.write(".config/plotter/style", "dark\n");
  home.write(".config/plotter/account", "token = abc\n");
  EXPECT_THAT(proposed_for(".config/plotter"), ElementsAre(".config/plotter/style"));
}

TEST_F(LivedInHome, OnlyAFolderOfResultsIsWritable) {
  for (const auto* name : {"results/old", ".tool/results/old", "tables/one"}) home.write(name, "x");
  EXPECT_THAT(proposed_for("results"), ElementsAre("results:rw"));
  EXPECT_THAT(proposed_for(".tool"), ElementsAre(".tool/results"));
  EXPECT_THAT(proposed_for("tables"), ElementsAre("tables"));
}

TEST_F(LivedInHome, WhatNoMountShouldGiveGetsAdviceInstead) {
  for (const auto* name : {"scratch/x", ".config/x", "project/large"}) home.write(name, "x");
  home.write("project/.hansaignore", "large\n");
  EXPECT_THAT(why_not_proposed("/etc/passwd"), HasSubstr("hansa system publish again"));
  EXPECT_THAT(why_not_proposed(home.path("scratch")), HasSubstr("$TMPDIR"));
  EXPECT_THAT(why_not_proposed(home.path("project/large")), HasSubstr(".hansaignore"));
  for (const auto& path : {home.path(".config"), home.path(), std::string("/tmp")})
    EXPECT_THAT(why_not_proposed(path), HasSubstr("--mount"));
}

TEST_F(LivedInHome, APathThatIsNotPlainGetsNoMount) {
  home.write("table", "x");
  home.write("two\nlines", "x");
  for (const auto& path : {std::string(), std::string("table"), home.path("project/../table"), home.path("two\nlines"),
                           home.path("table") + '\0' + "x", home.path("absent"), std::string("/")})
    EXPECT_NE(why_not_proposed(path), "");
}

}  // namespace
}  // namespace hansa::client
