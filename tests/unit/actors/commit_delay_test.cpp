#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>
#include <future>
#include <mutex>

#include "actors/messages.hpp"
#include "actors/system.hpp"
#include "tests/unit/actors/site_kit.hpp"

namespace hansa {
namespace {

// Whatever lies between two readings takes at least 2 ms.
class SlowMachineClock final : public Clock {
 public:
  Now now() const override {
    auto now = real_.now();
    now.instant += std::chrono::milliseconds(2 * ++readings_);
    return now;
  }
  BootId boot() const override { return real_.boot(); }

 private:
  BootClock real_;
  mutable std::atomic<std::int64_t> readings_ = 0;
};

class CommitDelayTest : public ::testing::Test, public test::SiteKit, public test::IdleBackend {
 protected:
  static constexpr auto patience = std::chrono::seconds(30);

  void TearDown() override {
    if (system_) system_->stop();
  }

  void start_with(Duration commit_delay) {
    pools = {{.name = "cpu", .nodes = 1, .per_node = {.cores = 4}}};
    const SitePorts ports{.site = site,
                          .clock = &slow_clock_,
                          .store = store.get(),
                          .transport = &transport_,
                          .backend = this,
                          .directory = &directory,
                          .commit_delay = commit_delay};
    system_ = std::make_unique<SiteSystem>(ports, addresses_, [](const std::string& why) { ADD_FAILURE() << why; });
    start(*system_);
  }

  bool is_answered(ApiCall call) {
    const auto answer = std::make_shared<std::promise<bool>>();
    auto answered = answer->get_future();
    system_->ask({.user = "mei"}, std::move(call), [answer](const ApiReply& reply) { answer->set_value(reply.ok()); });
    return answered.wait_for(patience) == std::future_status::ready && answered.get();
  }
  bool submit() { return is_answered(SubmitJobs{{Submission{.request = JobRequest{.name = "x", .user = "mei"}}}}); }

  // Returns when the controller is done with it.
  void hear(BackendEvent event) {
    const auto controller = addresses_->get(Role::controller);
    const caf::scoped_actor asker(controller->home_system());
    asker->request(controller, patience, BackendSaid{std::move(event)})
        .receive([] {}, [](const caf::error&) { ADD_FAILURE() << "the controller did not answer"; });
  }
  static RunKey run_of(std::uint64_t job) { return {.job = {.store = StoreId{{1}}, .number = job}, .epoch = Epoch{1}}; }

  bool has_started(int runs) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, patience, [&] { return starts_ >= runs; });
  }

 private:
  void perform(const BackendCommand& command) override {
    const std::lock_guard lock(mutex_);
    if (std::holds_alternative<StartRun>(command)) ++starts_;
    changed_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  int starts_ = 0;
  SlowMachineClock slow_clock_;
  test::IdleTransport transport_;
  std::shared_ptr<Addresses> addresses_ = std::make_shared<Addresses>();
  std::unique_ptr<SiteSystem> system_;
};

TEST_F(CommitDelayTest, RecordsThatNobodyWaitsForShareTheCommitOfTheNextAnswer) {
  start_with(std::chrono::hours(1));
  hear(StrayRunsStopped{});
  for (int job = 1; job <= 3; ++job) ASSERT_TRUE(submit()) << "a user does not wait for the delay";
  ASSERT_TRUE(has_started(3));
  const auto commits = disk.commits();
  for (int job = 1; job <= 3; ++job) hear(RunStarted{.run = run_of(job)});
  EXPECT_EQ(disk.commits(), commits);
  ASSERT_TRUE(submit());
  EXPECT_GT(disk.commits(), commits);
}

TEST_F(CommitDelayTest, RecordsThatNobodyWaitsForAreWrittenAfterTheDelay) {
  start_with(std::chrono::milliseconds(5));
  ASSERT_TRUE(submit());
  const auto commits = disk.commits();
  hear(StrayRunsStopped{});  // no job starts before
  ASSERT_TRUE(has_started(1)) << "a start waits until its record is on disk";
  EXPECT_GT(disk.commits(), commits);
}

}  // namespace
}  // namespace hansa
