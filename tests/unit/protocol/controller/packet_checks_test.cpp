// The last steps of a site check: whether large packets pass.
#include "protocol/controller/trust/packet_checks.hpp"

#include <gmock/gmock.h>

#include "messages/link_causes.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct PacketChecksTest : testing::Test, Bench {
  FilesLinks files;
  PacketChecks checks{files, condition.closed_ports};

  PacketChecksTest() {
    files.set_messages(now.instant, wujiang, true);
    files.set_files(now.instant, wujiang, true);
  }
  void begin(const std::string& failed = "") {
    did([&] { checks.go_on(now, Ticket{1}, {.site = wujiang, .failed = failed, .text = "so far"}, out); });
  }
  void answer_probe() {
    did([&] { checks.probe_answered(now, wujiang, out); });
  }
  void answer_last_inquiry(bool with_padding) {
    const auto asked = prompt<Inquiry>(out, wujiang).back();
    const InquiryAnswer answer{.number = asked.number, .padding = with_padding ? asked.padding : ""};
    did([&] { checks.step(now, wujiang, answer, out); });
  }
  void time_out() {
    now.instant = checks.deadline().value();
    did([&] { checks.tick(now, out); });
  }
  SiteCheck result() const { return std::get<SiteCheck>(out.replies.at(0).reply.value()); }
};

TEST_F(PacketChecksTest, BothConnectionsMustCarryALargeMessageThereAndBack) {
  begin();
  EXPECT_EQ(out.probe_files, std::vector{wujiang});
  answer_probe();
  EXPECT_GT(expect_prompt<Inquiry>(out, wujiang).padding.size(), 9'000u);
  answer_last_inquiry(true);
  EXPECT_EQ(result().failed, "");
}

TEST_F(PacketChecksTest, ALostProbeNamesTheLikelyCauseAndMarksTheLink) {
  begin();
  time_out();
  EXPECT_EQ(result().failed, "files");
  EXPECT_THAT(result().text, testing::HasSubstr("MTU"));
  EXPECT_TRUE(files.take_changes(now.instant).at(0).stalled);
}

TEST_F(PacketChecksTest, ALargeMessageIsSentAgainOnANewConnection) {
  begin();
  did([&] { checks.files_connected(wujiang, out); });
  EXPECT_EQ(out.probe_files, std::vector{wujiang});
  answer_probe();
  did([&] { checks.messages_connected(wujiang, out); });
  answer_last_inquiry(true);
  EXPECT_EQ(result().failed, "");
}

TEST_F(PacketChecksTest, WithoutAConnectionForFilesNoPacketSizeIsBlamed) {
  files.set_files(now.instant, wujiang, false);
  begin();
  time_out();
  EXPECT_EQ(result().text, "files: no files can travel to or from wujiang");
}

TEST_F(PacketChecksTest, AnOlderSiteMustFillPacketsWithManyAnswers) {
  begin();
  answer_probe();
  answer_last_inquiry(false);
  EXPECT_TRUE(out.replies.empty());
  EXPECT_GT(count_sent<Inquiry>(wujiang), 100);
  answer_last_inquiry(false);
  EXPECT_EQ(result().failed, "");
}

TEST_F(PacketChecksTest, AStalledLinkToAnOlderSitePassesOnlyIfItRecoversMeanwhile) {
  for (const bool recovers : {false, true}) {
    condition.closed_ports[wujiang] = {.site = wujiang, .is_stalled = true};
    begin();
    answer_probe();
    answer_last_inquiry(false);
    answer_last_inquiry(false);
    if (recovers) condition.closed_ports.clear();
    time_out();
    EXPECT_EQ(result().failed, recovers ? "" : "files");
  }
}

TEST_F(PacketChecksTest, AGapOnAStalledLinkDoesNotHideTheCause) {
  begin("route");
  EXPECT_EQ(result().text, "so far");
  condition.closed_ports[wujiang] = {.site = wujiang, .is_stalled = true};
  begin("route");
  EXPECT_THAT(result().text, testing::HasSubstr("MTU"));
}

TEST_F(PacketChecksTest, APeerThatStoppedOnAStalledLinkKeepsItsOwnCause) {
  condition.closed_ports[wujiang] = {.site = wujiang, .is_stalled = true};
  const SiteCheck refused{.site = wujiang, .failed = "route", .text = "refused", .cause = ReasonCode::link_refused};
  did([&] { checks.go_on(now, Ticket{1}, refused, out); });
  EXPECT_EQ(result().text, "refused");
}

}  // namespace
}  // namespace hansa::test
