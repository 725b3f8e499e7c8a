#include "src/files/merge/write_back.hpp"

#include "hansa/types/rng.hpp"
#include "tests/unit/site/staging/returning_job.hpp"

namespace hansa::staging {
namespace {

// From a host that lists no deletions.
struct Returning : ReturningJob {
  void send() { plan.sent = *pack_all(home.path(), {}, chunks); }
  void end() { plan.results = *pack_all(host.path(), {}, chunks); }
};

std::uint64_t folder_seeds() {
  const char* wanted = std::getenv("HANSA_FOLDER_SEEDS");
  return wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 50;
}

TEST(WriteBack, WritesNoKeysNoHooksAndNothingThroughALink) {
  Returning job;
  const test::TemporaryFolder outside;
  job.home.link("out", outside.path());
  for (const auto* name : {"out/file", ".ssh/authorized_keys", ".git/hooks/pre-commit", "result"})
    job.host.write(name, "x");
  job.end();
  EXPECT_EQ(write_back(job.plan, job.chunks).missing.count, 5u) << "each file, and two of their folders";
  EXPECT_FALSE(outside.exists("file") || job.home.exists(".ssh") || job.home.exists(".git/hooks/pre-commit"));
  EXPECT_EQ(job.home.read("result"), "x");
}

TEST(WriteBack, TheNameOfTheJobsCopyMayBeTakenToo) {
  Returning job;
  job.home.write("table/part", "a folder");
  job.home.write("table.7", "mine");
  job.host.write("table", "job");
  job.end();
  for (int again = 0; again < 2; ++again) EXPECT_EQ(write_back(job.plan, job.chunks).conflicts.size(), 1u);
  EXPECT_EQ(job.home.read("table.7") + job.home.read("table.7.2"), "minejob");
  EXPECT_FALSE(job.home.exists("table.7.3"));
}

// The user edits files between the crashes. HANSA_FOLDER_SEEDS says how many stories are played.
TEST(WriteBack, KilledAtAnyMomentItLosesAndOverwritesNothing) {
  const auto seeds = folder_seeds();
  const std::vector<std::string> names{"a", "b", "d/a", "d/e/b"};
  std::size_t crashes = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Rng rng{seed};
    Returning job;
    std::map<std::string, std::string> sent;
    std::map<std::string, std::string> edited;
    for (const auto& name : names) {
      if (rng.below(3) > 0) job.home.write(name, sent[name] = noise(100, rng.next()));
      if (rng.below(3) > 0) job.host.write(name, noise(100, rng.next()));
    }
    job.send();
    job.end();
    for (bool killed = true; killed; crashes += killed ? 1 : 0) {
      const auto& chosen = names[rng.below(names.size())];
      if (rng.below(2) == 0) job.home.write(chosen, edited[chosen] = noise(100, rng.next()));
      killed = job.write_until_killed(rng.below(4) == 0 ? 10'000 : rng.below(1000));
      for (const auto& name : names) {
        const auto found = job.home.read(name);
        const bool is_result = job.host.exists(name) && found == job.host.read(name);
        ASSERT_TRUE(edited.contains(name) ? found == edited[name] : is_result || found == sent[name]) << name;
        ASSERT_TRUE(killed || is_result || job.home.read(name + ".7") == job.host.read(name)) << name;
      }
    }
    ASSERT_EQ(job.shell(job.home, "find . -name '.hansa*'"), "");
  }
  if (crashes == 0) GTEST_SKIP() << "this machine allows no ptrace";
  EXPECT_GT(crashes, seeds / 2);
}

TEST(WriteBack, KilledAtAnyMomentItEndsAsIfTheJobHadRunInTheFolder) {
  const std::string before =
      "mkdir d .git; for f in table a b db db-wal d/x f linked gone .git/old; do echo $f >$f; done; ln linked l2";
  const std::string meanwhile = "echo line >>table";
  const std::vector<std::string> steps{"echo line >>table",
                                       "mv a t; mv b a; mv t b; chmod 600 a",
                                       "echo SQLite format 3 >db; rm db-wal",
                                       "mv d/x x; rmdir d; echo 1 >d",
                                       "rm f; mkdir f; echo 1 >f/x",
                                       "echo new >linked; ln l2 l3",
                                       "mv gone moved",
                                       "rm .git/old; echo 1 >.git/new",
                                       "echo 1 >n; ln n n2"};
  for (std::uint64_t seed = 1; seed <= folder_seeds() / 2; ++seed) {
    Rng rng{seed};
    const auto first = rng.below(steps.size());
    const auto program = steps[first] + "; " + steps[(first + 1 + rng.below(steps.size() - 1)) % steps.size()];
    SCOPED_TRACE("seed " + std::to_string(seed) + ": " + program);
    ReturningJob job;
    job.run(before, program);
    for (const auto* folder : {&job.home, &job.host}) job.shell(*folder, meanwhile);
    for (auto stops = rng.below(400); job.write_until_killed(stops);) stops += rng.below(200);
    const auto written = job.come_home();
    ASSERT_TRUE(written.conflicts.empty() && written.missing.empty());
    ASSERT_EQ(job.listing(job.home), job.listing(job.host));
  }
}

}  // namespace
}  // namespace hansa::staging
