#include "src/bundle/write_back.hpp"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include "hansa/types/rng.hpp"
#include "tests/unit/staging/memory_chunks.hpp"
#include "tests/unit/staging/temp_folder.hpp"

namespace hansa::staging {
namespace {

struct Returning {
  TempFolder home, host;
  MemoryChunks chunks;
  WriteBack plan{.folder = home.path(), .job = "7"};

  void send() { plan.sent = *pack_all(home.path(), {}, chunks); }
  void end() { plan.results = *pack_all(host.path(), {}, chunks); }

  // In a child that is killed when it enters or leaves a system call for the `stops`th time. False if it ended before.
  bool write_until_killed(std::uint64_t stops) {
    const pid_t child = ::fork();
    if (child == 0) {
      if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) ::raise(SIGSTOP);
      write_back(plan, chunks);
      ::_exit(0);
    }
    int status = 0;
    while (::waitpid(child, &status, 0) == child && WIFSTOPPED(status)) {
      stops-- == 0 ? ::kill(child, SIGKILL) : ::ptrace(PTRACE_SYSCALL, child, nullptr, nullptr);
    }
    return WIFSIGNALED(status);
  }
};

TEST(WriteBack, WritesNoKeysNoHooksAndNothingThroughALink) {
  Returning job;
  const TempFolder outside;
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
  const char* wanted = std::getenv("HANSA_FOLDER_SEEDS");
  const auto seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 50;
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
      killed = job.write_until_killed(rng.below(4) == 0 ? 10'000 : rng.below(250));
      for (const auto& name : names) {
        const auto found = job.home.read(name);
        const bool is_result = job.host.exists(name) && found == job.host.read(name);
        ASSERT_TRUE(edited.contains(name) ? found == edited[name] : is_result || found == sent[name]) << name;
        ASSERT_TRUE(killed || is_result || job.home.read(name + ".7") == job.host.read(name)) << name;
      }
    }
    for (const std::string folder : {"", "d/", "d/e/"}) ASSERT_FALSE(job.home.exists(folder + ".hansa-part-7"));
  }
  if (crashes == 0) GTEST_SKIP() << "this machine allows no ptrace";
  EXPECT_GT(crashes, seeds / 2);
}

}  // namespace
}  // namespace hansa::staging
