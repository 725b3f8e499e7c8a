// How the answers to real requests judge replicas and versions.
#include "src/platform/services/answers.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <random>

namespace hansa::serving {
namespace {

// Two replicas take turns, as at the entrance. A request comes every 200 ms.
struct AnswersOfTwo : testing::Test {
  using Fails = std::function<bool(const JobId& replica, const RequestKind& kind)>;

  // Returns how many of them fail.
  int send(int requests, const Fails& fails) {
    int failures = 0;
    for (int i = 0; i < requests; ++i) {
      now += std::chrono::milliseconds(200);
      const auto& kind = kinds[random() % kinds.size()];
      const auto avoids = [&](const JobId& each) { return answers.is_avoided(now, each, kind.route); };
      if (avoids(replicas[0]) == avoids(replicas[1]) || avoids(replicas[0])) std::swap(replicas[0], replicas[1]);
      const bool has_failed = fails(replicas[0], kind);
      answers.note_turn(now, replicas[0], kind.route);
      answers.note(now, replicas[0], kind, has_failed);
      failures += has_failed ? 1 : 0;
      for (const auto& each : replicas) {
        if (answers.is_broken(now, each)) broken.insert(each);
      }
    }
    return failures;
  }

  const JobId first{.number = 1, .task = 1};
  const JobId second{.number = 1, .task = 2};
  const JobId updated{.number = 2, .task = 1};
  std::array<JobId, 2> replicas{first, second};
  std::vector<RequestKind> kinds{{"shop", "POST predict"}};
  Answers answers;
  Instant now{std::chrono::hours(1)};
  std::mt19937 random{106};  // NOLINT(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed): a test is seeded
  std::set<JobId> broken;
};

TEST_F(AnswersOfTwo, AReplicaThatFailsEverythingGetsFewRequestsAndIsFoundBroken) {
  kinds.push_back({"monitor", "GET models"});  // which it still answers
  const auto fails = [&](const JobId& replica, const RequestKind& kind) {
    return replica == first && kind.key == "shop";
  };
  EXPECT_LT(send(300, fails), 15);
  EXPECT_EQ(broken, std::set{first});
}

TEST_F(AnswersOfTwo, BadRequestsBreakNoReplicaWhateverTheirShareAndKey) {
  kinds.push_back({"careless", "POST predict"});
  for (const unsigned percent : {5U, 20U, 50U, 90U, 100U}) {
    send(20'000, [&](const JobId&, const RequestKind&) { return random() % 100 < percent; });
    send(2'000, [](const JobId&, const RequestKind& kind) { return kind.key == "careless"; });
  }
  EXPECT_TRUE(broken.empty());
}

TEST_F(AnswersOfTwo, AReplicaThatRecoversGetsItsShareBack) {
  send(20, [&](const JobId& replica, const RequestKind&) { return replica == first; });
  EXPECT_TRUE(answers.is_avoided(now, first, kinds[0].route));
  send(100, [](const JobId&, const RequestKind&) { return false; });
  EXPECT_FALSE(answers.is_avoided(now, first, kinds[0].route));
  EXPECT_TRUE(broken.empty());
}

TEST_F(AnswersOfTwo, AnUpdateIsWorseOnlyWhileItFailsWhatTheOldVersionDoesNot) {
  const auto begun = now;
  replicas = {first, updated};
  send(20, [&](const JobId& replica, const RequestKind&) { return replica == updated; });
  EXPECT_TRUE(answers.is_worse_than_older(2, begun));
  EXPECT_TRUE(answers.is_worse_than_older(2, now + std::chrono::hours(9))) << "a quiet night changes nothing";
  answers.note(now, updated, {"shop", "GET models"}, false);
  EXPECT_TRUE(answers.is_worse_than_older(2, begun));
  EXPECT_FALSE(answers.is_worse_than_older(2, now + std::chrono::seconds(1))) << "it serves, and its errors are old";
  send(20, [](const JobId&, const RequestKind&) { return true; });
  EXPECT_FALSE(answers.is_worse_than_older(2, begun));
}

TEST_F(AnswersOfTwo, ABadUpdateGetsFewRequestsHoweverOftenItsReplicasAreReplaced) {
  int failures = 0;
  for (std::int32_t task = 1; task <= 20; ++task) {
    replicas = {first, JobId{.number = 2, .task = task}};
    failures += send(20, [](const JobId& replica, const RequestKind&) { return replica.number == 2; });
  }
  EXPECT_LT(failures, 20);
  EXPECT_TRUE(answers.is_worse_than_older(2, now));
}

TEST_F(AnswersOfTwo, AnUpdateThatRefusesWhatTheOldVersionServesIsWorseUntilItServesAnything) {
  answers.note(now, first, kinds[0], false);
  answers.note_refusal(now, updated, kinds[0].route);
  EXPECT_TRUE(answers.has_yet_to_serve(2, now));
  for (int i = 0; i < 2; ++i) answers.note_refusal(now, updated, kinds[0].route);
  EXPECT_TRUE(answers.is_worse_than_older(2, now));
  answers.note(now, updated, {"shop", "POST generate"}, false);
  EXPECT_FALSE(answers.is_worse_than_older(2, now) || answers.has_yet_to_serve(2, now));
}

TEST_F(AnswersOfTwo, AnUpdateThatOnlyRefusesIsInDoubtUntilTheOldVersionRefusesToo) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_FALSE(answers.has_yet_to_serve(2, now));
    answers.note_refusal(now, updated, kinds[0].route);
  }
  EXPECT_TRUE(answers.has_yet_to_serve(2, now));
  EXPECT_FALSE(answers.is_worse_than_older(2, now)) << "the client may be wrong";
  answers.note_refusal(now, first, kinds[0].route);
  EXPECT_FALSE(answers.is_worse_than_older(2, now) || answers.has_yet_to_serve(2, now));
}

}  // namespace
}  // namespace hansa::serving
