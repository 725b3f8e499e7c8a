#include "hansa/types/missing_results.hpp"
#include "src/files/inputs/appended_names.hpp"
#include "tests/unit/site/staging/returning_job.hpp"

namespace hansa::staging {
namespace {

struct Merging : testing::Test, ReturningJob {
  // All that the user is told.
  std::string told() {
    const auto written = come_home();
    auto text = to_text(written.missing);
    for (const auto& conflict : written.conflicts) text += to_text(conflict) + "\n";
    return text;
  }
  std::string files() const { return shell(home, "grep -r '' . | sort | xargs | sed 's,\\./,,g' | tr -d '\\n'"); }

  const std::string repository = "git init -qb main; echo 1 >a; git add a; git commit -qm first";
};

TEST_F(Merging, AFileIsDeletedOnlyIfItWasSentAndIsUnchanged) {
  run("mkdir d; echo 1 | tee same changed d/sent", "rm -r same changed d");
  shell(home, "echo 2 | tee changed d/new unsent");
  plan.results.changes.deleted.insert(plan.results.changes.deleted.end(), {"unsent", "../x", ""});
  EXPECT_EQ(told(),
            "the job deleted 'd', but it was changed or is in use at home, and stays\n"
            "the job deleted 'changed', but it was changed or is in use at home, and stays\n");
  EXPECT_EQ(files(), "changed:2 d/new:2 unsent:2");
}

TEST_F(Merging, AnIncompleteListDeletesNothingAndChangesNoGroupThatItMayConcern) {
  run("echo 1 | tee input db", "rm input; echo 2 | tee db result");
  note_left_out(plan.results.changes, "db-wal");
  EXPECT_EQ(come_home().missing.count, 2u);
  EXPECT_EQ(files(), "db:1 input:1 result:2");
}

TEST_F(Merging, InputsThatNeverReachedTheHostAreNotDeleted) {
  run("echo 1 >input", "rm input");
  layout.clear();
  collect();
  come_home();
  EXPECT_EQ(files(), "input:1");
}

TEST_F(Merging, FilesOfOneSizeAndTimeMayChangePlaces) {
  run("echo 1 >a; echo 2 >b; touch -r a b", "mv a t; mv b a; mv t b");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(files(), "a:2 b:1");
}

TEST_F(Merging, LinesOfBothSidesAreKeptOnceEvenIfTheyAreEqual) {
  run("echo head >a; : >empty; seq 700000 >long", "echo x | tee -a a empty long");
  shell(home, "echo x | tee -a a empty long");
  for (int again = 0; again < 2; ++again) EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "tail -qn3 a empty long | xargs"), "head x x x x 700000 x x\n");
}

TEST_F(Merging, ANewSiteJoinsOnlyTablesAndFilesThatTheScriptAppendsTo) {
  plan.joins_only_tables = true;
  plan.extended_names = extended_names("OUT=\"$PWD/sums\"\n[ -f all ] || echo >all; echo >>all; echo >> \"${OUT}\"");
  run("echo 1 | tee a.CSV all sums journal.log own", "echo 2 | tee -a a.CSV all sums journal.log own");
  shell(home, "echo 2 | tee -a a.CSV all sums journal.log");
  for (int again = 0; again < 2; ++again) {
    const auto written = come_home();
    ASSERT_EQ(written.conflicts.size(), 1U);
    EXPECT_TRUE(to_text(written.conflicts[0]).contains("--travel never"));
    EXPECT_TRUE(written.remarks.empty());
  }
  EXPECT_EQ(shell(home, "grep -c 2 a.CSV all sums journal.log journal.log.7 own | xargs"),
            "a.CSV:2 all:2 sums:2 journal.log:1 journal.log.7:1 own:1\n");
}

TEST_F(Merging, AnUpgradedSiteJoinsAnyTextAndSaysSo) {
  run("echo 1 | tee a.csv journal.log own", "echo 2 | tee -a a.csv journal.log own");
  shell(home, "echo 3 | tee -a a.csv journal.log");
  const auto written = come_home();
  ASSERT_EQ(written.remarks.size(), 1U);
  EXPECT_TRUE(to_text(written.remarks[0]).starts_with("'journal.log' gained lines"));
  EXPECT_EQ(home.read("journal.log"), "1\n3\n2\n");
}

TEST_F(Merging, HalfLinesAndBinaryFilesAreNotMerged) {
  run("printf 1 >a; echo 1 | tee b c; printf '\\0\\n' >d", "echo job | tee -a a c d; printf job >>b");
  shell(home, "echo home | tee -a a b d; printf home >>c");
  EXPECT_EQ(come_home().conflicts.size(), 4u);
  for (const std::string name : {"a", "b", "c", "d"}) EXPECT_EQ(home.read(name + ".7"), host.read(name));
}

TEST_F(Merging, AFileThatIsOpenForWritingOnlyGetsLinesAndOnlyIfItsWriterAppends) {
  run("echo 1 | tee a b c d", "echo 2 | tee -a a b >c; rm d");
  std::vector<Fd> open;
  for (const std::string name : {"a", "b", "c", "d"})
    open.emplace_back(::open(home.path(name).c_str(), O_WRONLY | (name == "b" ? 0 : O_APPEND)));
  EXPECT_EQ(come_home().conflicts.size(), 3u);
  for (const auto& file : open) write_all(file.get(), "3\n");
  EXPECT_EQ(files(), "a:1 a:2 a:3 b.7:1 b.7:2 b:3 c.7:2 c:1 c:3 d:1 d:3");
}

TEST_F(Merging, ADatabaseAndItsSideFilesChangeTogetherOrLieBesideWhole) {
  run("echo 1 | tee a a-wal b", "echo 2 | tee a-wal b other");
  shell(home, "echo 3 | tee a b-journal");
  for (int again = 0; again < 2; ++again) EXPECT_EQ(come_home().conflicts.size(), 2u);
  EXPECT_EQ(files(), "a-wal:1 a.7-wal:2 a.7:1 a:3 b-journal:3 b.7:2 b:1 other:2");
}

TEST_F(Merging, TheSameChangeOnBothSidesIsAConflictOnlyInADatabase) {
  const std::string change = "echo 2 >plain; printf 'SQLite format 3\\0 2' >db";
  run("echo 1 | tee plain db", change);
  shell(home, change);
  EXPECT_EQ(told(), "'db' was changed at home meanwhile: the job's copy is 'db.7'\n");
}

TEST_F(Merging, AFileThatBothSidesRenamedIsToldOf) {
  run("echo 1 >todo", "mv todo by-job");
  shell(home, "mv todo by-user");
  EXPECT_EQ(told(), "'todo' was deleted at home meanwhile: the job's copy is 'by-job'\n");
}

TEST_F(Merging, AFolderThatWasRemovedAtHomeIsMadeAgainAndToldOf) {
  run("mkdir out", "echo 1 | tee out/a out/b");
  shell(home, "rmdir out");
  EXPECT_EQ(come_home().conflicts.size(), 1u);
  EXPECT_EQ(files(), "out/a:1 out/b:1");
}

TEST_F(Merging, WhatNeverTravelsIsNoChangeOfARepository) {
  run(repository + "; echo '*.sample' >.hansaignore; ln -s /bin/true .git/hooks/pre-push; mkfifo .git/pipe",
      "git commit --allow-empty -qm job");
  EXPECT_EQ(told(), "");
}

TEST_F(Merging, CommitsOnBothSidesLeaveTwoSoundRepositories) {
  run(repository, "git commit --allow-empty -qm job; git gc -q");
  shell(home, "git commit --allow-empty -qm home");
  EXPECT_EQ(told(), "'.git' was changed at home meanwhile: the job's copy is '.git.7'\n");
  EXPECT_EQ(shell(home, "for d in .git .git.7; do export GIT_DIR=$d; git fsck; git log --format=%s; done"),
            "home\nfirst\njob\nfirst\n");
}

TEST_F(Merging, GitStatusInTheJobIsNoChange) {
  run(repository, "git status");
  shell(home, "echo 2 >a; git commit -qam home");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "git status -s"), "");
}

TEST_F(Merging, GitStatusAtHomeIsNoChange) {
  run(repository, "echo 2 >a; git add a");
  shell(home, "touch -d yesterday a; git status");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "git status -s"), "M  a\n");
}

TEST_F(Merging, AFolderWhoseNameAFileTookLiesBesideIt) {
  run("true", "mkdir -p out/d; echo 1 >out/d/a");
  shell(home, "echo 2 >out");
  EXPECT_EQ(come_home().conflicts.size(), 1u);
  EXPECT_EQ(files(), "out.7/d/a:1 out:2");
}

TEST_F(Merging, AGroupWhoseStepFailsIsUndone) {
  run("mkdir d; echo 1 | tee d/a d/.env", "rm -r d; echo 2 >d");
  EXPECT_EQ(come_home().conflicts.size(), 1u);
  EXPECT_EQ(files(), "d.7:2 d/.env:1 d/a:1");
}

TEST_F(Merging, ANameOutsideFollowsAFileThatWasWrittenButNotOneThatWasReplaced) {
  run("echo 1 | tee a b; ln a b ~", "echo 2 | tee a t; mv t b");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "cat a b ~/a ~/b | xargs"), "2 2 2 1\n");
}

TEST_F(Merging, AFileThatTheJobMovedIsNotLinkedToTheCopyInItsPlace) {
  run("echo 1 | tee a b c",
      "ln a a1; ln a a2; cp -p a t; mv t a; mv b b1; cp b1 b; ln c c1; mv c t; cp -p t c; ln c c2");
  for (int again = 0; again < 2; ++again) EXPECT_EQ(told(), "");
  shell(home, "echo 2 | tee a b c");
  EXPECT_EQ(files(), "a1:1 a2:1 a:2 b1:1 b:2 c1:1 c2:2 c:2 t:1");
}

TEST_F(Merging, HolesStayOnBothWays) {
  const std::string are_small = "test $(du -sk | cut -f1) -lt 500";
  run("truncate -s 5M a", are_small + "; echo x >>a; echo x >b; truncate -s 5M b");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(listing(home), listing(host));
  shell(home, are_small);
}

TEST_F(Merging, AModeThatWasSetAtHomeMeanwhileStays) {
  run("echo 1 | tee a b; chmod 666 b", "echo 2 >a; chmod u+x a; chmod o-w b");
  shell(home, "chmod 600 a");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "stat -c %a a b"), "700\n664\n");
}

TEST_F(Merging, AFileThatOneSideMadePrivateStaysSoWhenTheOtherOpensIt) {
  run("echo 1 | tee a b; chmod 644 a b", "chmod 664 a; chmod 600 b");
  shell(home, "chmod 600 a; chmod 664 b");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(shell(home, "stat -c %a a b"), "600\n600\n");
}

TEST_F(Merging, WhatRunsByItselfIsNotDeletedNorChangedByAnotherName) {
  run("mkdir -p .git/hooks; echo 1 | tee .envrc .git/config .git/hooks/h; ln .envrc x",
      "rm -r .git/*; echo 2 >x; ln x y");
  come_home();
  EXPECT_EQ(files(), ".envrc:1 .git/config:1 .git/hooks/h:1 x:2 y:2");
}

TEST_F(Merging, AKeyThatWasNotSentIsNotChangedByAnotherName) {
  run("echo 1 >.env; ln .env x", "echo 2 >x");
  come_home();
  EXPECT_EQ(files(), ".env:1 x.7:2 x:1");
}

TEST_F(Merging, AHostHasNoSayInWhatIsSentNext) {
  run("mkdir d; echo private >.hansaignore",
      "mkdir new; cp .hansaignore new; rm .hansaignore; echo '!private' >d/.hansaignore; echo always >.hansa-travel");
  EXPECT_EQ(come_home().missing.count, 3u);
  EXPECT_EQ(files(), ".hansaignore:private new/.hansaignore:private");
}

TEST_F(Merging, AHostOpensNoRepositoryToAllAccounts) {
  run(repository, "git init -q new; chmod o+w a .git .git/hooks new/.git/config");
  come_home();
  EXPECT_EQ(shell(home, "find . -perm -o+w"), "./a\n");
}

TEST_F(Merging, AFolderThatACrashLeftWritableIsReadOnlyAgain) {
  run("mkdir -m 555 d", "chmod u+w d; echo 1 >d/a; chmod u-w d");
  for (int again = 0; again < 2; ++again) {
    EXPECT_EQ(told(), "");
    EXPECT_EQ(shell(home, "stat -c %a d; cat d/a; chmod u+w d " + host.path("d")), "555\n1\n");
  }
}

TEST_F(Merging, AnEqualAdditionToANewFileIsAConflictButNotWithItself) {
  const std::string job = "echo 1 >>\"$PWD/a\"; echo 1 | tee -a b; echo 1 > anew; echo 2 >> anew; : >>empty";
  plan.appended_names = appended_names(job);
  run("true", job);
  for (int again = 0; again < 2; ++again) EXPECT_EQ(told(), "");
  shell(state, "rm notes");  // as for another task
  EXPECT_EQ(come_home().conflicts.size(), 2u);
  EXPECT_EQ(files(), "a.7:1 a:1 anew:1 anew:2 b.7:1 b:1");
}

TEST_F(Merging, AWholeRepositoryMayBeDeleted) {
  run("git init -q clone", "rm -rf clone");
  EXPECT_EQ(told(), "");
  EXPECT_FALSE(home.exists("clone"));
}

TEST_F(Merging, NothingIsDeletedThroughALink) {
  run("mkdir d; echo 1 >d/a", "rm d/a");
  shell(home, "mv d ~; ln -s ~/d d");
  come_home();
  EXPECT_TRUE(state.exists("d/a"));
}

TEST_F(Merging, AHostThatListsNoChangesStillAddsLinesAndKeepsModes) {
  run("echo 1 | tee a b; chmod 666 a", "echo 2 >>a; chmod 664 a; rm b");
  plan.results.changes = {};
  shell(home, "echo 3 >>a");
  EXPECT_EQ(told(), "");
  EXPECT_EQ(files() + shell(home, "stat -c ' %a' a"), "a:1 a:2 a:3 b:1 666\n");
}

}  // namespace
}  // namespace hansa::staging
