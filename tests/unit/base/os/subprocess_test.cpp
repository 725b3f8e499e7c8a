#include "src/base/os/subprocess.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <csignal>

namespace hansa {
namespace {

SubprocessEnd run_to_end(Subprocess program) {
  return run_subprocess(std::move(program), [](pid_t) { return true; });
}

std::uint64_t signals_of_child(const std::string& kind) {
  constexpr std::uint64_t kept_by_glibc = 3ull << 31;
  const auto line = run_to_end({.words = {"grep", kind, "/proc/self/status"}}).out;
  return std::stoull(line.substr(kind.size()), nullptr, 16) & ~kept_by_glibc;
}

TEST(Subprocesses, StartWithNoSignalBlockedOrIgnored) {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const auto handler = ::signal(SIGPIPE, SIG_IGN);
  EXPECT_EQ(signals_of_child("SigBlk:"), 0u);
  EXPECT_EQ(signals_of_child("SigIgn:"), 0u);
  ::signal(SIGPIPE, handler);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

TEST(Subprocesses, HaveOnlyTheDescriptorsThatTheyAreGiven) {
  const Fd stray(::open("/dev/null", O_RDONLY));
  EXPECT_EQ(run_to_end({.words = {"sh", "-c", "ls /proc/$$/fd; true"}}).out, "0\n1\n2\n");
}

TEST(Subprocesses, GetADescriptorWhoseOwnNumberIsGivenToAnother) {
  const Fd zero(::open("/dev/zero", O_RDONLY | O_CLOEXEC));
  Subprocess program{.words = {"readlink", "/proc/self/fd/" + std::to_string(zero.get() + 1)}};
  program.descriptors.resize(zero.get() + 1, null_stream);
  program.descriptors.push_back(zero.get());
  EXPECT_EQ(run_to_end(program).out, "/dev/zero\n");
}

TEST(Subprocesses, TellHowTheyEnded) {
  const auto end = run_to_end({.words = {"sh", "-c", "head -c 300000 /dev/zero; pwd >&2; exit 3"}, .folder = "/"});
  EXPECT_EQ(end.out.size(), 300'000u);
  EXPECT_EQ(end.err, "/\n");
  EXPECT_EQ(end.code, 3);
  EXPECT_EQ(run_to_end({.words = {"sh", "-c", "kill $$"}}).signal, SIGTERM);
  EXPECT_EQ(run_to_end({.words = {"/no/such/program"}}).start_error, ENOENT);
}

TEST(Subprocesses, AreOverWhileAnAgentHoldsTheirStreams) {
  const Pipe life;  // the agent ends with it
  EXPECT_EQ(run_to_end({.words = {"sh", "-c", "cat <&3 & echo done"},
                        .descriptors = {null_stream, null_stream, null_stream, life.read.get()}})
                .out,
            "done\n");
}

TEST(Subprocesses, CanBeStoppedAfterTheyClosedTheirStreams) {
  EXPECT_TRUE(
      run_subprocess({.words = {"sh", "-c", "exec sleep 6000 >&- 2>&-"}}, [](pid_t) { return false; }).was_stopped);
}

}  // namespace
}  // namespace hansa
