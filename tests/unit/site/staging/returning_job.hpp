// A submission folder's way to a host and back, without daemons.
#pragma once

#include <gtest/gtest.h>

#include <fcntl.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <sstream>

#include "src/files/folder_changes.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/merge/write_back.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {

struct ReturningJob {
  test::TemporaryFolder home, host, state;
  MemoryChunks chunks;
  WriteBack plan{.folder = home.path(), .job = "7"};
  std::string layout;

  // What the commands print.
  std::string shell(const test::TemporaryFolder& folder, const std::string& line) const {
    const auto script = "cd " + folder.path() +
                        "; umask 022; export LC_ALL=C GIT_CONFIG_NOSYSTEM=1 HOME=" + state.path() +
                        " GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a EMAIL=a@b; (set -e; " + line + ") >~/said 2>&1";
    EXPECT_EQ(std::system(script.c_str()), 0) << line << "\n" << state.read("said");
    return state.read("said");
  }

  std::string listing(const test::TemporaryFolder& folder) const {
    return shell(folder, "find . -printf '%p %M %n %l\\n' -type f -exec cksum {} + | sort");
  }

  // Makes the folder by one script, and runs the other in its copy.
  void run(const std::string& before, const std::string& job) {
    shell(home, before);
    plan.sent = pack_folder(home.path(), travel_options(home.path(), {}), chunks)->manifest;
    find_links_and_holes(open_folder(home.path())->get(), plan.sent.entries);
    ASSERT_TRUE(unpack(plan.sent, host.path(), chunks, {.exact_modes = true}));
    layout = describe_layout(open_folder(host.path())->get(), plan.sent);
    shell(host, job);
    collect();
  }

  void collect() {
    const auto root = open_folder(host.path());
    auto tree = walk_tree(root->get(), {}, {});
    auto changes = find_changes(root->get(), plan.sent, layout, tree.found);
    plan.results = pack_found(root->get(), std::move(tree), {}, chunks, true)->manifest;
    plan.results.changes = std::move(changes);
  }

  WrittenBack come_home() {
    plan.notes.clear();
    std::istringstream notes(state.read("notes"));
    for (std::string note; std::getline(notes, note);) plan.notes.push_back(note);
    plan.keep_note = [this](const std::string& note) {
      std::ofstream(state.path("notes"), std::ios::app) << note << '\n';
      return success();
    };
    return write_back(plan, chunks);
  }

  // In a child that is killed when it enters or leaves a system call for the `stops`th time. False if it ended before.
  bool write_until_killed(std::uint64_t stops) {
    const pid_t child = ::fork();
    if (child == 0) {
      if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) ::raise(SIGSTOP);
      come_home();
      ::_exit(0);
    }
    int status = 0;
    while (::waitpid(child, &status, 0) == child && WIFSTOPPED(status)) {
      stops-- == 0 ? ::kill(child, SIGKILL) : ::ptrace(PTRACE_SYSCALL, child, nullptr, nullptr);
    }
    return WIFSIGNALED(status);
  }
};

}  // namespace hansa::staging
