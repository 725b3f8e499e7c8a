#include "actors/link_actor.hpp"

#include <gtest/gtest.h>

#include "actors/system.hpp"
#include "src/base/os/boot_clock.hpp"
#include "tests/support/loopback_transport.hpp"

namespace hansa {
namespace {

const SiteName peer{"yangcheng"};

std::string frame_of(ProtocolVersion version, Message message) {
  return encode_frame(version, {std::move(message)});
}

// The link's shell alone; the test is its controller.
struct LinkActorTest : ::testing::Test {
  BootClock clock;
  std::shared_ptr<Addresses> addresses = std::make_shared<Addresses>();
  Inbox inbox{addresses};
  test::LoopbackHub hub;
  std::unique_ptr<Transport> transport = hub.attach({.site = SiteName{"taihu"}}, inbox);
  caf::actor_system_config config;
  caf::actor_system system{config};
  caf::scoped_actor controller{system};
  caf::actor link;

  LinkActorTest() {
    addresses->set(Role::controller, caf::actor_cast<caf::actor>(controller));
    SitePorts ports{.site = SiteName{"taihu"}, .clock = &clock, .transport = transport.get()};
    link = system.spawn<LinkActor>(std::move(ports), addresses);
  }
  ~LinkActorTest() override {
    caf::anon_send_exit(link, caf::exit_reason::user_shutdown);
    addresses->clear();
  }

  // Whether the controller hears this from the peer, sooner or later.
  bool hears(const Message& wanted) {
    bool heard = false, silent = false;
    while (!heard && !silent) {
      controller->receive([&](const FromPeer& message) { heard = message.messages.front() == wanted; },
                          [](const LinkUpOrDown&) {}, caf::after(std::chrono::seconds(5)) >> [&] { silent = true; });
    }
    return heard;
  }
};

// Or a call for bids sent at once would be lost, and its job would wait for seconds.
TEST_F(LinkActorTest, APeerThatGreetedBeforeThisSiteCouldSpeakIsUnderstoodFromThenOn) {
  tell_actor(link, LinkUpOrDown{.peer = peer, .up = true});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(1, Hello{.protocol = spoken_versions})});
  tell_actor(link, GreetWith{Hello{.protocol = spoken_versions}});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(spoken_versions.newest, ProbeNack{7})});
  EXPECT_TRUE(hears(ProbeNack{7}));
}

// The brain speaks to whom it hears of, and a peer drops what comes before our Hello.
TEST_F(LinkActorTest, TheBrainHearsOfAPeerOnlyOnceThisSiteHasGreetedIt) {
  const SiteName other{"hangzhou"};
  tell_actor(link, LinkUpOrDown{.peer = peer, .up = true});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(1, Hello{.protocol = spoken_versions})});
  tell_actor(link, LinkUpOrDown{.peer = other, .up = false});  // told at once: what came before it has been read
  tell_actor(link, GreetWith{Hello{.protocol = spoken_versions}});
  std::vector<SiteName> heard_of;
  while (heard_of.size() < 2) {
    controller->receive([&](const LinkUpOrDown& message) { heard_of.push_back(message.peer); }, [](const FromPeer&) {});
  }
  EXPECT_EQ(heard_of, (std::vector{other, peer}));
}

TEST_F(LinkActorTest, AfterALossOfTheLinkAPeerHasToGreetAnew) {
  tell_actor(link, GreetWith{Hello{.protocol = spoken_versions}});
  tell_actor(link, LinkUpOrDown{.peer = peer, .up = true});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(1, Hello{.protocol = spoken_versions})});
  tell_actor(link, LinkUpOrDown{.peer = peer, .up = false});
  tell_actor(link, LinkUpOrDown{.peer = peer, .up = true});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(spoken_versions.newest, ProbeNack{7})});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(1, Hello{.protocol = spoken_versions})});
  tell_actor(link, FrameCame{.from = peer, .frame = frame_of(spoken_versions.newest, ProbeNack{8})});
  std::vector<Message> heard;
  while (heard.empty() || heard.back() != Message{ProbeNack{8}}) {
    controller->receive([&](const FromPeer& message) { heard.push_back(message.messages.front()); },
                        [](const LinkUpOrDown&) {});
  }
  EXPECT_EQ(std::count(heard.begin(), heard.end(), Message{ProbeNack{7}}), 0);
}

}  // namespace
}  // namespace hansa
