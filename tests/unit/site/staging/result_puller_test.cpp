#include "src/site/staging/results/result_puller.hpp"

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct PullingResults : OnePart {
  PullingResults() { listener = &puller; }
  OutputsHome pull() {
    puller.start({run, peer, list});
    return next<OutputsHome>();
  }
  std::vector<std::string> at_home() const { return paths_in(outputs->get(file_name(run.job)).value()); }

  const Manifest results = at_peer({{"a", "first"}, {"b", "second"}});
  const ContentHash list = listed_at_peer(results);
  ResultPuller puller{context, downloads, recollector};
};

TEST_F(PullingResults, AsksForTheListFirstAndAnswersOnceAllIsOnDisk) {
  EXPECT_TRUE(pull().missing.empty());
  EXPECT_EQ(asked.at(0).hash, list);
  EXPECT_THAT(at_home(), testing::ElementsAre("a", "b"));
  EXPECT_TRUE(chunks->is_synced(chunks_of(results)));
  EXPECT_TRUE(bundles->holders().empty());
}

TEST_F(PullingResults, NamesAFileThatTheHostLostAndBringsTheOthers) {
  peer_lost = {chunk_hash("first")};
  EXPECT_EQ(pull().missing.named.at(0).path, "a");
  EXPECT_THAT(at_home(), testing::ElementsAre("b"));
}

TEST_F(PullingResults, WithoutTheirListNamesWhatTheJobAskedFor) {
  peer_lost = {list};
  EXPECT_EQ(pull().missing.named.at(0).path, "out");
}

TEST_F(PullingResults, OfAJobThatIsDroppedMeanwhileTellsAndHoldsNothing) {
  puller.start({run, peer, list});
  puller.drop(run.job);
  EXPECT_TRUE(puller.is_ending(run));
  ASSERT_TRUE(run_until([&] { return puller.is_idle(); }));
  EXPECT_TRUE(events.empty());
  EXPECT_TRUE(asked.empty());
  EXPECT_TRUE(outputs->holders().empty());
}

}  // namespace
}  // namespace hansa::staging
