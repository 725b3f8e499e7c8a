// Events outlast the daemon.
#include "src/gateway/event_file.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

// Its adapter never runs, so events are saved only when a life ends.
struct SavedEvents : testing::Test, AdapterHost {
  SavedEvents() { restart(); }
  void call(AdapterCall) override {}
  const std::atomic<bool>& stopping() const override { return is_stopping; }

  void restart() {
    file.reset();
    ring.emplace(4, ++life);
    file.emplace(folder.path("events"), *ring, *this);
  }
  void live_through(std::string_view kinds) {
    for (const char kind : kinds) ring->add({.kind = std::string(1, kind)});
    restart();
  }
  std::string kinds_after(std::string_view id, const Caller& reader = {}) const {
    std::istringstream lines(ring->after(ring->place_of(id).value(), 10'000, reader).text);
    std::string kinds;
    for (std::string line; std::getline(lines, line);) kinds += line.starts_with("event: ") ? line.substr(7) + " " : "";
    return kinds;
  }

  TemporaryFolder folder;
  std::atomic<bool> is_stopping = false;
  std::uint32_t life = 0;
  std::optional<gateway::EventRing> ring;
  std::optional<gateway::EventFile> file;
};

TEST_F(SavedEvents, AReaderGoesOnBehindItsLastIdAndLearnsOfTheRestart) {
  live_through("ab");
  live_through("c");
  EXPECT_EQ(kinds_after("0"), "a b c ");
  EXPECT_EQ(kinds_after("00000001.1"), "lost b c ");
}

TEST_F(SavedEvents, TheIdOfAnEventThatWasNeverSavedSkipsNoNewerOne) {
  live_through("a");
  live_through("bc");
  EXPECT_EQ(kinds_after("00000001.3"), "lost b c ");
}

TEST_F(SavedEvents, ATornFileLosesOnlyItsLastEvent) {
  live_through("ab");
  const auto whole = folder.read("events");
  folder.write("events", "[1]\n{}\n" + whole.substr(0, whole.size() - 5) + std::string(99, '\0'));
  restart();
  live_through("c");
  EXPECT_EQ(kinds_after("0"), "a c ");
}

TEST_F(SavedEvents, TheFilesArePrivateAndDoNotGrow) {
  for (int i = 0; i < 50; ++i) live_through("abc");
  EXPECT_EQ(kinds_after("0"), "c a b c ");
  EXPECT_LT(folder.read("events").size() + folder.read("events.old").size(), 1'000u);
  EXPECT_EQ(std::filesystem::status(folder / "events").permissions(), std::filesystem::perms(0600));
}

TEST_F(SavedEvents, AnEventOfATokensJobStaysHiddenFromOtherUsersAndFromALocalNamesake) {
  ring->add({.kind = "a", .job = "taihu-1", .text = "\n\xff", .user = "ana", .home = JobHome{.by_token = true}});
  restart();
  EXPECT_EQ(kinds_after("0", {.user = "ana", .kind = UserKind::namesake, .sees_others = false}), "a ");
  EXPECT_EQ(kinds_after("0", {.user = "ana", .sees_others = false}), "");
  EXPECT_EQ(kinds_after("0", {.user = "bo", .kind = UserKind::token, .sees_others = false}), "");
}

}  // namespace
}  // namespace hansa::test
