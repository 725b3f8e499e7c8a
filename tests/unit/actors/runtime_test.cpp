#include "actors/runtime.hpp"

#include <gtest/gtest.h>

#include <future>
#include <stdexcept>
#include <thread>

namespace hansa {
namespace {

struct Adapters : ::testing::Test {
  struct Counter final : AdapterState {
    bool tick() override { return false; }
    int count = 0;
    AnswerTo<int> kept;
  };
  using Question = std::function<void(Counter*, AnswerTo<int>)>;

  static void count(Counter* state, const AnswerTo<int>& reply) { reply(++state->count); }
  static void keep(Counter* state, AnswerTo<int> reply) { state->kept = std::move(reply); }
  static void fail(Counter*, const AnswerTo<int>&) { throw std::runtime_error("a fault"); }

  static std::future<Result<int>> ask(const Adapter<Counter>& adapter, Question question, const std::string& user = "",
                                      Duration within = std::chrono::seconds(30)) {
    const auto answered = std::make_shared<std::promise<Result<int>>>();
    auto future = answered->get_future();
    const auto answer = [answered](const Result<int>& result) { answered->set_value(result); };
    adapter.ask<int>({within, {ErrorKind::unreachable, "late"}}, std::move(question), answer, {user});
    return future;
  }

  std::atomic<int> turns = 0;
  std::promise<void> released;
  const Question take_turn = [this](Counter*, const AnswerTo<int>& reply) { reply(++turns); };
  const Question block = [this](Counter*, const AnswerTo<int>&) { released.get_future().wait(); };
  ActorRuntime runtime;
  const AdapterOptions counting{.name = "counter", .make_state = [] { return std::make_unique<Counter>(); }};
  const Adapter<Counter> first{runtime, counting}, second{runtime, counting};
  const Adapter<Counter> workers{runtime, {.name = "work", .sharing = {"work", {.total = 2, .per_party = 1}, 1}}};
};

TEST_F(Adapters, OneThatFailsRestartsAloneAndAllItsCallersGetAnError) {
  EXPECT_EQ(*ask(first, count).get(), 1);
  EXPECT_EQ(*ask(second, count).get(), 1);
  auto waiting = ask(first, keep);
  EXPECT_EQ(ask(first, fail).get().error().kind, ErrorKind::internal);
  EXPECT_EQ(waiting.get().error().kind, ErrorKind::internal);
  auto again = ask(first, count).get();
  while (!again) again = ask(first, count).get();  // a question may still reach the actor that ends
  EXPECT_EQ(*again, 1);
  EXPECT_EQ(*ask(second, count).get(), 2);
}

TEST_F(Adapters, WorkThatFailsGivesAnErrorAndFreesItsPlace) {
  EXPECT_EQ(ask(workers, fail).get().error().kind, ErrorKind::internal);
  EXPECT_TRUE(ask(workers, take_turn).get().ok());
}

TEST_F(Adapters, OneThatIsSilentTimesOut) {
  EXPECT_EQ(ask(first, keep, "", std::chrono::milliseconds(1)).get().error().text, "late");
}

TEST_F(Adapters, AGreedyUserLeavesRoomForOthers) {
  ask(workers, block, "greedy");
  auto queued = ask(workers, take_turn, "greedy");
  EXPECT_EQ(ask(workers, take_turn, "greedy").get().error().kind, ErrorKind::overloaded);
  EXPECT_EQ(*ask(workers, take_turn, "mei").get(), 1);
  released.set_value();
  EXPECT_EQ(*queued.get(), 2);
}

TEST_F(Adapters, TheStopWaitsForWorkThatRunsAndForNoOpenQuestion) {
  ask(first, keep, "", std::chrono::hours(1));
  const auto until_the_stop = [this](Counter*, const AnswerTo<int>& reply) {
    reply(0);
    while (!runtime.stopping()) std::this_thread::yield();
    ++turns;
  };
  ask(workers, until_the_stop).wait();
  runtime.stop_adapters();
  EXPECT_EQ(turns, 1);
}

}  // namespace
}  // namespace hansa
