#include "src/site/centre/bulk_relay.hpp"

#include "tests/unit/site/centre/one_passage.hpp"

namespace hansa::centre {
namespace {

class PassedFiles : public test::OnePassage, public staging::BulkSender {
 protected:
  bool send(const SiteName& to, BulkMessage message) override {
    if (down_.contains(to)) return false;
    sent_[to].push_back(std::move(message));
    return true;
  }

  template <class Message>
  Message last_to(const SiteName& site) {
    return std::get<Message>(sent_.at(site).back());
  }

  ChunkGet input(std::uint8_t chunk, const RunKey& run) const {
    ChunkGet get{.request = chunk, .run = run};
    get.hash.bytes.fill(chunk);
    return get;
  }

  void set_link(const SiteName& peer, bool up) {
    up ? (void)down_.erase(peer) : (void)down_.insert(peer);
    relay_.on_link(peer, up);
  }

  std::set<SiteName> down_;
  std::map<SiteName, std::vector<BulkMessage>> sent_;
  Instant now_{};
  BulkRelay relay_{jiangsu_, index_, *this, [this] { return now_; }, 1'000};
};

TEST_F(PassedFiles, ARequestGoesOnUnderTheRunsOtherNameAndItsAnswerReturnsAsItIs) {
  relay_.on_request(gansu_, input(5, at_host_), 100);
  const auto passed = last_to<ChunkGet>(taihu_);
  EXPECT_EQ(passed.run, at_origin_);
  relay_.on_answer(taihu_, ChunkData{passed.request, passed.hash, "taihu's bytes"}, 100);
  EXPECT_EQ(last_to<ChunkData>(gansu_), (ChunkData{5, passed.hash, "taihu's bytes"}));
  EXPECT_FALSE(relay_.tick());
}

TEST_F(PassedFiles, OnlyTheTwoNeighboursAskAndEachOnlyForWhatIsItsToAsk) {
  relay_.on_request({"huqiu"}, LogGet{.request = 1, .run = at_origin_}, 100);
  relay_.on_request(gansu_, LogGet{.request = 2, .run = at_host_}, 100);
  relay_.on_request(gansu_, SignalSend{.request = 3, .run = at_host_}, 100);
  relay_.on_request(taihu_, ApiGet{.request = 4, .run = at_origin_}, 100);
  relay_.on_request(taihu_, input(5, at_origin_), 100);
  relay_.tick();
  EXPECT_TRUE(sent_.empty());
}

TEST_F(PassedFiles, AnAnswerCountsOnlyFromTheSiteThatWasAskedAndOfTheKindThatWasAsked) {
  relay_.on_request(taihu_, LogGet{.request = 1, .run = at_origin_}, 100);
  const auto number = last_to<LogGet>(gansu_).request;
  relay_.on_answer({"huqiu"}, LogData{.request = number}, 100);
  relay_.on_answer(gansu_, ApiData{.request = number}, 100);
  EXPECT_FALSE(sent_.contains(taihu_));
}

TEST_F(PassedFiles, AnErrorNamesTheRegionInThePlaceOfASite) {
  relay_.on_request(gansu_, input(5, at_host_), 100);
  const auto passed = last_to<ChunkGet>(taihu_);
  relay_.on_answer(taihu_, ChunkMissing{passed.request, passed.hash, said("taihu gave it to huqiu")}, 100);
  EXPECT_EQ(last_to<ChunkMissing>(gansu_).reason.text(), "cn/east gave it to cn/east");
}

TEST_F(PassedFiles, ARequestWaitsForAPassageThatReturnsAndIsNeverRefused) {
  const auto lost = passage_of(taihu_, 18);
  relay_.on_request(gansu_, input(5, lost.run_at_host()), 100);
  EXPECT_TRUE(relay_.tick());
  EXPECT_TRUE(sent_.empty());
  index_.note({document_of(lost)});
  relay_.tick();
  EXPECT_EQ(last_to<ChunkGet>(taihu_).run, lost.run);
}

TEST_F(PassedFiles, ARequestForADeletedPassageExpiresWithoutAnAnswer) {
  index_.note({no_document_of(passage_)});
  relay_.on_request(gansu_, input(5, at_host_), 100);
  now_ += std::chrono::seconds(61);
  EXPECT_FALSE(relay_.tick());
  EXPECT_TRUE(sent_.empty());
}

TEST_F(PassedFiles, AfterABrokenLinkARequestIsSentAgainButNoSignal) {
  relay_.on_request(taihu_, SignalSend{.request = 1, .run = at_origin_}, 100);
  relay_.on_request(taihu_, LogGet{.request = 2, .run = at_origin_}, 100);
  sent_.clear();
  set_link(gansu_, false);
  set_link(gansu_, true);
  ASSERT_EQ(sent_[gansu_].size(), 1u);
  EXPECT_EQ(last_to<LogGet>(gansu_).run, at_host_);
}

TEST_F(PassedFiles, ARepeatedRequestForAWorkspaceKeepsItsNumber) {
  relay_.on_request(taihu_, WorkspaceGet{9, at_origin_}, 100);
  relay_.on_request(taihu_, WorkspaceGet{9, at_origin_}, 100);
  ASSERT_EQ(sent_[gansu_].size(), 2u);
  EXPECT_EQ(sent_[gansu_][0], sent_[gansu_][1]);
  relay_.on_answer(gansu_, WorkspaceData{last_to<WorkspaceGet>(gansu_).request, at_host_}, 100);
  EXPECT_EQ(last_to<WorkspaceData>(taihu_), (WorkspaceData{9, at_origin_}));
}

TEST_F(PassedFiles, ASiteIsAskedForNoMoreChunksThanItAnswersAndEachRunGetsItsTurn) {
  auto other = passage_of(taihu_, 18);
  other.request.edit().user = "bo";
  index_.note({document_of(other)});
  for (std::uint8_t chunk = 1; chunk < 100; ++chunk) relay_.on_request(gansu_, input(chunk, at_host_), 100);
  EXPECT_EQ(sent_[taihu_].size(), staging::DownloadOptions{}.window_per_peer);
  relay_.on_request(gansu_, input(200, other.run_at_host()), 100);
  EXPECT_EQ(last_to<ChunkGet>(taihu_).run, other.run);
}

TEST_F(PassedFiles, AGreedyOriginBehindAPeerLeavesRoomForAnother) {
  const auto behind_gansu = [&](const std::string& owner, std::uint64_t number) {
    auto passage = passage_of(gansu_, number);
    passage.host = taihu_;
    passage.request.edit().route = JobRoute{.owner = owner, .region = "cn/west"};
    index_.note({document_of(passage)});
    return passage;
  };
  const auto greedy = behind_gansu("greedy", 1), modest = behind_gansu("modest", 2);
  for (std::uint64_t number = 1; number <= 1'000; ++number)
    relay_.on_request(gansu_, FileGet{.request = number, .run = greedy.run}, 1u << 20);
  EXPECT_LT(sent_[taihu_].size(), 100u);
  relay_.on_request(gansu_, FileGet{.request = 2'000, .run = modest.run}, 1u << 20);
  EXPECT_EQ(last_to<FileGet>(taihu_).run, modest.run_at_host());
}

TEST_F(PassedFiles, ACallGetsBothItsAnswersAlsoAfterTheAskersLinkWasDown) {
  relay_.on_request(gansu_, ApiGet{4, at_host_, "GET /v1/me HTTP/1.1\r\n\r\n"}, 100);
  const auto number = last_to<ApiGet>(taihu_).request;
  set_link(gansu_, false);
  relay_.on_answer(taihu_, ApiData{number, ""}, 100);
  relay_.on_answer(taihu_, ApiData{number, "HTTP/1.1 204 No Content\r\n\r\n"}, 100);
  set_link(gansu_, true);
  EXPECT_EQ(sent_[gansu_], (std::vector<BulkMessage>{ApiData{4, ""}, ApiData{4, "HTTP/1.1 204 No Content\r\n\r\n"}}));
}

}  // namespace
}  // namespace hansa::centre
