// A refusal is the same reason on both sides of the wire, in every version.
#include "protocol/wire/decline_text.hpp"

#include <gtest/gtest.h>

#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

const Reason at_night{ReasonCode::outside_hours, {{"hours", "20:00-06:00"}, {"time", "12:00"}, {"day", "mon"}}};

Decline by_policy(StatedReason text) {
  return {.call = CallId{7}, .reason = DeclineReason::policy, .text = std::move(text)};
}

Decline after_the_wire(ProtocolVersion version, const Decline& decline) {
  const auto frame = decode_frame(encode_frame(version, {decline}));
  const auto* copy = frame && !frame->messages.empty() ? std::get_if<Decline>(&frame->messages.front()) : nullptr;
  EXPECT_TRUE(copy);
  return copy ? *copy : Decline{};
}

TEST(ARefusalByPolicy, IsTheSameReasonOnTheOtherSide) {
  const auto sent = by_policy(policy_text("night", at_night));
  EXPECT_EQ(sent.text.text(), "night: it accepts jobs only 20:00-06:00, and it is 12:00 on mon")
      << "as released sites say it";
  for (auto version = spoken_versions.oldest; version <= spoken_versions.newest; ++version) {
    const auto heard = reason_of(after_the_wire(version, sent));
    EXPECT_EQ(heard, Reason(ReasonCode::policy, {{"rule", "night"}, {"why", at_night}}));
  }
}

TEST(ARefusalByPolicy, NamesItsRuleWhateverElseItSays) {
  const auto reason = reason_of(after_the_wire(1, by_policy(said("night: what a later release may say: more"))));
  EXPECT_EQ(reason.code, ReasonCode::policy);
  EXPECT_EQ(reason.text("rule"), "night");
  EXPECT_EQ(to_text(reason), "policy: night: what a later release may say: more");
}

TEST(AnyOtherRefusal, IsShownAsThePeerSaidIt) {
  const Decline busy{.call = CallId{7}, .reason = DeclineReason::too_busy};
  EXPECT_EQ(reason_of(busy), Reason(ReasonCode::too_busy));
  const Decline full{.call = CallId{7}, .reason = DeclineReason::disk_full, .text = said("2 GiB free")};
  EXPECT_EQ(reason_of(full).code, ReasonCode::disk_full);
  EXPECT_EQ(to_text(reason_of(full)), "disk full: 2 GiB free");
}

}  // namespace
}  // namespace hansa
