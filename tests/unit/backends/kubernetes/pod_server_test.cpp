#include "src/backends/kubernetes/pod_server.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <future>

#include "src/node/pod_link/file_sync.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/start_claim.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/backends/kubernetes/loopback.hpp"

namespace hansa::kubernetes {
namespace {

class PodServerTest : public ::testing::Test {
 protected:
  PodServerTest() {
    for (const char* part : {"/run/control", "/run/work/state", "/pod/state"})
      std::filesystem::create_directories(folder.path() + part);
    server.add("pod", link);
    server.start();
  }

  Channel dial(Purpose purpose, const std::string& instance, const std::string& pod = "pod") {
    auto channel = Channel::dial(port.address, pod, server.secret_of(pod));
    channel->send(Hello{purpose, instance}.to_text());
    return std::move(*channel);
  }

  Orders orders_of(const std::string& instance, const std::string& pod = "pod", std::int64_t clock_us = 0) {
    auto channel = dial(Purpose::control, instance, pod);
    channel.send(Report{}.to_text(clock_us));
    return Orders::from(channel.receive_fields().value_or(FieldText()));
  }

  bool offer_checkpoint(const std::string& state, bool stays_the_same) {
    std::ofstream(folder.path() + "/pod/state/model") << state;
    auto channel = dial(Purpose::checkpoint, "first");
    EXPECT_TRUE(serve_files(channel, [&](const std::string&) { return ServedFolder{folder.path() + "/pod/state"}; }));
    if (stays_the_same) channel.send({});
    ::shutdown(channel.socket(), SHUT_WR);
    return channel.receive().has_value();
  }

  std::string kept_checkpoint() const {
    return read_file_at(AT_FDCWD, (folder.path() + "/run/work/state/model").c_str()).value_or("");
  }

  // The pod answers the round of a save with this report.
  Status fetch_workspace_from(const std::function<Report(std::int64_t round)>& answer) {
    auto fetched = std::async([this] { return link->fetch_workspace(std::chrono::hours(1), cancelled); });
    auto channel = dial(Purpose::control, "first");
    auto round = answered;
    while (round == answered) {  // it keeps reporting as an agent does, since its last connection may take the wake-up
      channel.send(Report{}.to_text(0));
      round = Orders::from(channel.receive_fields().value()).workspace_round;
    }
    EXPECT_EQ(fetched.wait_for(Duration(0)), std::future_status::timeout);
    channel.send(answer(answered = round).to_text(0));
    return fetched.get();
  }

  std::int64_t answered = 0;
  std::atomic<bool> cancelled = false;
  test::TemporaryFolder folder;
  LoopbackPort port;
  const std::map<std::string, PodPrograms> programs{};
  const std::shared_ptr<PodLink> link =
      std::make_shared<PodLink>(PodLink::Place{.run_folder = folder.path() + "/run", .checkpoint = "state"},
                                PodLink::Listener{[](auto, auto) {}, [](auto) {}});
  PodServer server{std::move(port.listener), "key", programs};
};

TEST_F(PodServerTest, ASecondAgentOfAGrantedPodIsSentAwayAndGetsNoFile) {
  link->give({.granted = "first"});
  EXPECT_EQ(orders_of("first").granted, "first");
  const auto orders = orders_of("second");
  EXPECT_TRUE(orders.dismissed);
  EXPECT_EQ(orders.granted, "");
  auto channel = dial(Purpose::inputs, "second");
  EXPECT_FALSE(pull_folder(channel, "control", folder.path() + "/copy").ok());
  EXPECT_FALSE(dial(Purpose::logs, "second").receive());
}

TEST_F(PodServerTest, APodOfNoRunIsToldToEnd) {
  EXPECT_TRUE(orders_of("any", "earlier").dismissed);
  EXPECT_FALSE(orders_of("any").dismissed);
}

TEST_F(PodServerTest, TheSecretOfOnePodDoesNotOpenAnother) {
  auto channel = Channel::dial(port.address, "pod", server.secret_of("other"));
  channel->send(Hello{Purpose::control, "any"}.to_text());
  channel->send(Report{}.to_text(0));
  EXPECT_FALSE(channel->receive());
}

TEST_F(PodServerTest, ConnectionsThatSayNothingKeepNoPodOut) {
  std::vector<Fd> silent(200);
  for (auto& each : silent) each = connect_tcp(*parse_tcp_address(port.address));
  link->give({.granted = "first"});
  EXPECT_EQ(orders_of("first").granted, "first");
}

TEST_F(PodServerTest, ALeaseIsToldByTheNodesOwnClock) {
  constexpr std::int64_t hour_us = 3'600'000'000, node_clock_us = 9'000 * hour_us;
  write_lease(open_folder(folder.path() + "/run/control").get(), {boottime_us() + hour_us, read_boot_id()});
  const auto until_us = orders_of("first", "pod", node_clock_us).lease_until_us;
  EXPECT_LE(until_us, node_clock_us + hour_us);
  EXPECT_GT(until_us, node_clock_us + hour_us / 2);
}

TEST_F(PodServerTest, ACheckpointThatChangedOnItsWayLeavesTheOneBefore) {
  link->give({.granted = "first"});
  EXPECT_TRUE(offer_checkpoint("1", true));
  EXPECT_FALSE(offer_checkpoint("22", false));
  EXPECT_EQ(kept_checkpoint(), "1");
  EXPECT_TRUE(offer_checkpoint("333", true));
  EXPECT_EQ(kept_checkpoint(), "333");
}

TEST_F(PodServerTest, ASaveWaitsForThePodsWorkspaceAndFailsIfThatCannotBeSent) {
  link->give({.granted = "first"});
  EXPECT_TRUE(fetch_workspace_from([](auto round) { return Report{.workspace_round = round}; }).ok());
  EXPECT_FALSE(fetch_workspace_from([](auto round) {
                 return Report{.workspace_round = round, .is_workspace_unsent = true};
               }).ok());
}

TEST_F(PodServerTest, ASaveDoesNotWaitForAPodOfTheLastRelease) {
  link->give({.granted = "first"});
  EXPECT_TRUE(fetch_workspace_from([](auto) { return Report{.workspace_round = std::nullopt}; }).ok());
}

TEST_F(PodServerTest, ASaveFailsAtASilentPodAndSucceedsOnceThatIsDismissed) {
  link->give({.granted = "first"});
  EXPECT_FALSE(link->fetch_workspace({}, cancelled).ok());
  cancelled = true;
  EXPECT_FALSE(link->fetch_workspace(std::chrono::hours(1), cancelled).ok());
  link->close();
  EXPECT_TRUE(link->fetch_workspace({}, cancelled).ok());
}

}  // namespace
}  // namespace hansa::kubernetes
