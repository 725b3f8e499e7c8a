#include "src/site/centre/stream_relay.hpp"

#include "messages/streams.hpp"
#include "src/api/stream_frames/frames.hpp"
#include "tests/unit/site/centre/one_passage.hpp"

namespace hansa::centre {
namespace {

using streams::LaneMessage;

class PassedStreams : public test::OnePassage, public StreamLanes {
 protected:
  static constexpr std::uint64_t from_origin = 3, towards_host = 1'000;

  bool send(const SiteName& to, std::string message) override {
    if (to == gansu_ && !is_host_connected_) return false;
    sent_[to].push_back(std::move(message));
    return true;
  }
  void want_lane(const SiteName& /*host*/) override {}
  bool is_own(const RunKey& /*run*/) override { return false; }
  void pass_to_site(const SiteName& /*from*/, std::string_view /*message*/) override {}

  static std::string opening(std::uint64_t stream, const RunKey& run, const std::string& user) {
    return LaneMessage{LaneMessage::Kind::open, true, stream, 0, file_name(run) + '\0' + user + '\0' + "line=ls"}
        .encode();
  }
  static std::string closing(ReasonId why, const std::string& detail) {
    return LaneMessage{LaneMessage::Kind::close, false, from_origin, 0, streams::failure_text(why, detail)}.encode();
  }

  bool is_host_connected_ = true;
  std::map<SiteName, std::vector<std::string>> sent_;
  StreamRelay relay_{jiangsu_, index_, *this, towards_host};
};

TEST_F(PassedStreams, TheHostGetsTheAliasAndThePseudonymOnceItsLaneIsUp) {
  is_host_connected_ = false;
  relay_.on_message(taihu_, opening(from_origin, at_origin_, "ana"));
  relay_.on_message(taihu_, LaneMessage{LaneMessage::Kind::frames, true, from_origin, 0, "typed"}.encode());
  is_host_connected_ = true;
  relay_.on_lane(gansu_, true);
  EXPECT_THAT(sent_[gansu_],
              testing::ElementsAre(opening(towards_host, at_host_, "u0123456789"),
                                   LaneMessage{LaneMessage::Kind::frames, true, towards_host, 0, "typed"}.encode()));
}

TEST_F(PassedStreams, OnlyTheOriginOpensOneAndOnlyForTheJobsUser) {
  relay_.on_message(taihu_, opening(from_origin, at_origin_, "bo"));
  relay_.on_message(gansu_, opening(from_origin, at_host_, "u0123456789"));
  for (const auto& site : {taihu_, gansu_})
    EXPECT_THAT(sent_[site], testing::ElementsAre(closing(ReasonCode::stream_job_not_running, "jiangsu")));
}

TEST_F(PassedStreams, AFailureNamesTheHostsRegion) {
  relay_.on_message(taihu_, opening(from_origin, at_origin_, "ana"));
  const auto output = frame_of(streams::FrameKind::data, "gansu");
  const auto failed =
      frame_of(streams::FrameKind::failed, streams::failure_text(ReasonCode::stream_no_answer, "gansu"));
  relay_.on_message(gansu_, LaneMessage{LaneMessage::Kind::frames, false, towards_host, 0, output + failed}.encode());
  EXPECT_THAT(sent_[taihu_],
              testing::ElementsAre(LaneMessage{LaneMessage::Kind::frames, false, from_origin, 0, output}.encode(),
                                   closing(ReasonCode::stream_no_answer, "cn/west")));
  EXPECT_FALSE(relay_.tick());
}

TEST_F(PassedStreams, ALostLaneClosesTheStreamOnTheOtherSide) {
  relay_.on_message(taihu_, opening(from_origin, at_origin_, "ana"));
  relay_.on_lane(gansu_, false);
  EXPECT_THAT(sent_[taihu_], testing::ElementsAre(closing(ReasonCode::stream_broken, "jiangsu")));
}

TEST_F(PassedStreams, AStreamWhoseHostIsNotReachedEnds) {
  is_host_connected_ = false;
  relay_.on_message(taihu_, opening(from_origin, at_origin_, "ana"));
  while (relay_.tick()) continue;
  EXPECT_THAT(sent_[taihu_], testing::ElementsAre(closing(ReasonCode::stream_no_answer, "jiangsu")));
}

}  // namespace
}  // namespace hansa::centre
