#include "actors/caf.hpp"

#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "actors/messages.hpp"

namespace hansa {
namespace {

// Answers with the thread that serves it.
UserAsks who_serves(std::promise<std::thread::id>& served) {
  return {.answer = [&](ApiReply) { served.set_value(std::this_thread::get_id()); }};
}

struct AskingThreadTest : ::testing::Test {
  caf::actor_system_config config;
  caf::actor_system system{config};
  // The argument: without one, CAF 0.17 dereferences a null pointer.
  caf::actor servant = system.spawn(
      [](caf::event_based_actor*, int) -> caf::behavior {
        return {[](const UserAsks& question) { question.answer(ApiReply(ApiAnswer{})); }};
      },
      0);

  ~AskingThreadTest() override { caf::anon_send_exit(servant, caf::exit_reason::user_shutdown); }

  std::thread::id ask() {
    std::promise<std::thread::id> served;
    AskingThread(system).ask(servant, who_serves(served));
    return served.get_future().get();
  }
};

// One that has just served somebody is not idle yet, hence more than one try.
TEST_F(AskingThreadTest, AnIdleActorServesOnIt) {
  bool here = false;
  for (int i = 0; i < 10'000 && !here; ++i) here = ask() == std::this_thread::get_id();
  EXPECT_TRUE(here);
}

TEST_F(AskingThreadTest, ABusyActorServesLaterWhereItRuns) {
  std::promise<void> begun, may_end;
  tell_actor(servant, UserAsks{.answer = [&](ApiReply) {
               begun.set_value();
               may_end.get_future().wait();
             }});
  begun.get_future().wait();
  std::promise<std::thread::id> served;
  AskingThread(system).ask(servant, who_serves(served));
  may_end.set_value();
  EXPECT_NE(served.get_future().get(), std::this_thread::get_id());
}

// What one thread was asked to serve, it serves once: the rest of the mailbox is the scheduler's.
TEST_F(AskingThreadTest, ManyWhoAskAtOnceAreAllServedOnce) {
  std::atomic<int> answers{0};
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&] {
      for (int j = 0; j < 500; ++j) AskingThread(system).ask(servant, UserAsks{.answer = [&](ApiReply) { ++answers; }});
    });
  }
  for (auto& thread : threads) thread.join();
  ask();
  EXPECT_EQ(answers, 2'000);
}

}  // namespace
}  // namespace hansa
