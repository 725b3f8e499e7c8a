// Results that would run by themselves at home. The real git judges what it would run.
#include <gtest/gtest.h>

#include <cstdlib>

#include "src/files/merge/git_settings.hpp"
#include "src/files/merge/write_back.hpp"
#include "src/files/paths.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"

namespace hansa::staging {
namespace {

class SelfRunning : public testing::Test {
 protected:
  WrittenBack come_home(const test::TemporaryFolder& from) {
    plan.results = *pack_all(from.path(), {}, chunks);
    return write_back(plan, chunks);
  }
  bool succeeds_in(const test::TemporaryFolder& folder, const std::string& line) const {
    const auto script = "cd " + folder.path() + "; export GIT_CONFIG_NOSYSTEM=1 HOME=" + outside.path() +
                        " GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a EMAIL=a@b; (" + line + ") >/dev/null 2>&1";
    return std::system(script.c_str()) == 0;
  }
  bool git_runs_it(const test::TemporaryFolder& folder, const std::string& where) const {
    return succeeds_in(folder, "cd " + where + "; git status; git commit --allow-empty -m x; rm $HOME/ran");
  }

  const std::string monitor = "core.fsmonitor 'touch $HOME/ran; false'";
  test::TemporaryFolder home, host, outside;
  MemoryChunks chunks;
  WriteBack plan{.folder = home.path(), .job = "7"};
};

TEST_F(SelfRunning, StartFilesAndTasksStayOutAtAnyDepthAndInAnyCase) {
  const auto names = {".bashrc",          "a/b/.zshenv", ".envrc", "a/.ENVRC", ".vscode/tasks.json",
                      "x.code-workspace", ".Rprofile"};
  for (const auto* name : names) host.write(name, "x");
  EXPECT_EQ(come_home(host).missing.count, names.size());
  for (const auto* name : names) EXPECT_FALSE(home.exists(name)) << name;
}

TEST_F(SelfRunning, ResultsWithSimilarNamesComeHome) {
  const auto names = {"run.profile", "config", "hooks/pre-commit", "HEAD", "tasks.json", ".git/refs/heads/config"};
  for (const auto* name : names) host.write(name, "x");
  EXPECT_TRUE(come_home(host).missing.empty());
  for (const auto* name : names) EXPECT_EQ(home.read(name), "x") << name;
}

TEST_F(SelfRunning, NoLinkAndNoStreamTakesTheirPlace) {
  host.write("x/tasks.json", "x");
  host.link(".vscode", "x");
  host.write(".git/HEAD", "x");
  host.link(".git/hooks", "../x");
  host.link(".git/config", "../x/tasks.json");
  plan.results = *pack_all(host.path(), {}, chunks);
  auto stream = plan.results.entries.back();
  stream.path = stdout_entry;
  plan.results.entries.push_back(stream);
  plan.stdout_file = ".envrc";
  EXPECT_EQ(write_back(plan, chunks).missing.count, 4u);
  for (const auto* name : {".vscode", ".git/hooks", ".git/config", ".envrc"}) EXPECT_FALSE(home.exists(name)) << name;
}

TEST_F(SelfRunning, ACloneComesHomeWholeAndWorks) {
  ASSERT_TRUE(
      succeeds_in(host, "git init ~/up && git -C ~/up commit --allow-empty -m 1 && git clone --no-tags ~/up c"));
  for (int again = 0; again < 2; ++again) {
    const auto written = come_home(host);
    EXPECT_TRUE(written.missing.empty() && written.conflicts.empty());
  }
  EXPECT_EQ(home.read("c/.git/config"), host.read("c/.git/config"));
  EXPECT_TRUE(succeeds_in(home, "git -C ~/up commit --allow-empty -m 2 && cd c && git pull && git show HEAD~"));
}

TEST_F(SelfRunning, ASubmoduleWorksAtHome) {
  ASSERT_TRUE(succeeds_in(host,
                          "git init ~/up && git -C ~/up commit --allow-empty -m 1 && git init && "
                          "git -c protocol.file.allow=always submodule add ~/up lib/up"));
  EXPECT_TRUE(come_home(host).missing.empty());
  EXPECT_TRUE(succeeds_in(home, "git status && git -C lib/up pull && git submodule status"));
}

TEST_F(SelfRunning, GitRunsNothingOfARepositoryInAnyForm) {
  const std::pair<std::string, std::string> forms[] = {
      {"plain", "git init && git config " + monitor},
      {"included", "git init && git config include.path ../more && git config -f more " + monitor},
      {"hooked", "git init && echo 'touch ~/ran' > .git/hooks/pre-commit && chmod +x .git/hooks/pre-commit"},
      {"bare", "git init --bare && git config core.bare false && git config core.worktree . && git config " + monitor},
      {"pointed", "git init && git config " + monitor + " && mv .git data && echo gitdir: data > .git"},
      {"away", "git init --separate-git-dir ~/away && git config " + monitor},
      {"common", "git init && cp -r .git d && rm d/HEAD && echo ../d > .git/commondir && git config " + monitor}};
  for (const auto& [name, line] : forms) {
    ASSERT_TRUE(succeeds_in(host, "mkdir " + name + " && cd " + name + " && " + line)) << name;
    EXPECT_TRUE(git_runs_it(host, name)) << name;
  }
  EXPECT_EQ(come_home(host).remarks.size(), 4u) << "the user hears of each file that lost settings";
  for (const auto& [name, line] : forms) EXPECT_FALSE(git_runs_it(home, name)) << name;
}

TEST_F(SelfRunning, TwoJobsDoNotMakeTogetherWhatOneMayNot) {
  ASSERT_TRUE(succeeds_in(host, "git init && git config " + monitor + " && mv .git d && echo gitdir: d > .git"));
  ASSERT_TRUE(git_runs_it(host, "."));
  const test::TemporaryFolder second;
  second.write("d/HEAD", host.read("d/HEAD"));
  ASSERT_TRUE(succeeds_in(host, "rm d/HEAD"));
  come_home(host);
  EXPECT_EQ(come_home(second).missing.count, 1u);
  EXPECT_FALSE(git_runs_it(home, "."));
}

TEST_F(SelfRunning, TheUsersOwnSettingsAreNeverReplaced) {
  home.write(".git/config", "[alias]\n\tl = !ls\n");
  home.write(".envrc", "mine");
  plan.sent = *pack_all(home.path(), {}, chunks);
  host.write(".git/config", "[remote \"origin\"]\n\turl = elsewhere\n");
  host.write(".envrc", "mine");
  EXPECT_EQ(come_home(host).missing.count, 1u) << "a file that was only touched is not missed";
  EXPECT_EQ(home.read(".git/config"), "[alias]\n\tl = !ls\n");
}

TEST_F(SelfRunning, AnOperatorMayLetAllThroughButGitsHooksAndSettings) {
  plan.is_strict = false;
  for (const auto* name : {".envrc", ".git/commondir", ".git/hooks/pre-commit"}) host.write(name, "x");
  EXPECT_EQ(come_home(host).missing.count, 1u);
  EXPECT_FALSE(home.exists(".git/hooks/pre-commit"));
}

TEST(GitSettings, NoSpellingCarriesAProgramThrough) {
  for (const auto* text :
       {"[core] pager = evil", "[CORE]\nPager=evil", "[core]\nbare = x\\\n[user]\neditor = evil",
        "[core]\nbare\rpager=evil", "[remote \"a\"]\nurl = ext::evil", "[remote \"a\"]\nurl = \"ext:\":evil",
        "[remote \"a\"]\nurl = -oevil:x", "[remote \"a\"] uploadpack = evil #\"]", "[submodule \"a\"]\nupdate = !evil",
        "name = evil", "[alias]\nname = evil"}) {
    const auto kept = harmless_git_settings(text);
    EXPECT_EQ(kept.text.find("evil"), std::string::npos) << text;
    EXPECT_GT(kept.lines_left_out, 0u) << text;
  }
}

TEST(GitSettings, AFileFromWindowsKeepsItsSettings) {
  const auto kept = harmless_git_settings("\xEF\xBB\xBF[core]\r\n; why\r\n\r\n  bare = false");
  EXPECT_EQ(kept.text, "[core]\n\tbare = false\n");
  EXPECT_EQ(kept.lines_left_out, 0u);
}

TEST_F(SelfRunning, OtherSpellingsAndPathFilesStayOutAndModelsComeHome) {
  const auto refused = {"mise.local.toml",
                        "mise/config.toml",
                        "_vimrc",
                        ".zshrc.zwc",
                        ".pre-commit-config.yml",
                        ".ba\u017fhrc",
                        ".pro\u200cfile.",
                        "v/site-packages/a.pth",
                        "dist-packages/B.PTH",
                        ".hgrc"};
  const auto harmless = {"model.pth", "v/site-packages/lpips/alex.pth", "promise.toml", "mise/table.csv"};
  for (const auto& names : {refused, harmless}) {
    for (const auto* name : names) host.write(name, "x");
  }
  EXPECT_EQ(come_home(host).missing.count, refused.size());
  for (const auto* name : refused) EXPECT_FALSE(home.exists(name)) << name;
  for (const auto* name : harmless) EXPECT_TRUE(home.exists(name)) << name;
}

}  // namespace
}  // namespace hansa::staging
