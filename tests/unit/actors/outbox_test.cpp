#include "actors/outbox.hpp"

#include <gtest/gtest.h>

#include <future>

namespace hansa {
namespace {

using Names = std::vector<std::string_view>;

// Behind the frames of a flood an answer to a probe would come late, and this site be suspected.
TEST(ActorsOutbox, TheLinkReceivesUrgentMessagesBeforeTheFramesThatWaitThere) {
  const SiteName huqiu{"huqiu"};
  std::promise<void> busy, all_sent;
  std::promise<Names> all_heard;
  Names order;
  const auto hear = [&](std::string_view name) {
    order.push_back(name);
    if (order.size() == 3) all_heard.set_value(order);
  };
  caf::actor_system_config config;
  caf::actor_system system{config};
  const auto addresses = std::make_shared<Addresses>();
  const auto link = [&](caf::event_based_actor*, int) -> caf::behavior {
    return {[&](const CutOffPeer&) {
              busy.set_value();
              all_sent.get_future().wait();
            },
            [&](const FrameCame&) { hear("frame"); },
            [&](const ToPeers& message) {
              for (const auto& each : message.messages) hear(name_of(each.message));
            }};
  };
  // The argument: without one, CAF 0.17 dereferences a null pointer.
  addresses->set(Role::link, system.spawn(link, 0));

  addresses->tell(Role::link, CutOffPeer{huqiu});  // it is busy with that until all is in its mailbox
  busy.get_future().wait();
  addresses->tell(Role::link, FrameCame{.from = huqiu});
  Outbox({.site = SiteName{"taihu"}}, addresses, nullptr)
      .perform({.send = {{huqiu, GossipPush{}}, {huqiu, ProbeAck{.sequence = 1}}}});
  all_sent.set_value();
  EXPECT_EQ(all_heard.get_future().get(), (Names{"ProbeAck", "frame", "GossipPush"}));
  addresses->clear();
}

}  // namespace
}  // namespace hansa
