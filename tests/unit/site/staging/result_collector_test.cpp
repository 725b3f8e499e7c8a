#include "src/site/staging/results/result_collector.hpp"

#include "src/site/staging/store/holders.hpp"
#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct CollectingResults : OnePart {
  CollectingResults() {
    work.write("out", "result");
    work.write("scratch", "not wanted");
    work.write("ckpt/step", "41");
  }
  std::vector<std::string> held() const { return paths_in(bundles->get(collected_holder(run)).value()); }

  CheckpointWatcher watcher{context};
  ResultCollector collector{context, watcher, recollector};
};

TEST_F(CollectingResults, HoldsWhatTheJobNamedUnderTheNameThatItTells) {
  collector.start({run, payload, ""});
  const auto collected = next<OutputsCollected>();
  EXPECT_THAT(held(), testing::ElementsAre("out"));
  EXPECT_EQ(collected.bytes, 6u);
  EXPECT_EQ(chunks->read(collected.outputs).value(), bundles->get_encoded(collected_holder(run)).value());
}

TEST_F(CollectingResults, AddsTheCheckpointOfAJobThatGoesOn) {
  collector.start({run, payload, "ckpt"});
  EXPECT_EQ(next<OutputsCollected>().checkpoint.bytes, 2u);
  EXPECT_THAT(held(), testing::ElementsAre("out", "ckpt", "ckpt/step"));
}

TEST_F(CollectingResults, OfARunThatIsDroppedMeanwhileTellsAndHoldsNothing) {
  collector.start({run, payload, "ckpt"});
  collector.drop(run);
  ASSERT_TRUE(run_until([&] { return collector.is_idle(); }));
  EXPECT_TRUE(events.empty());
  EXPECT_TRUE(bundles->holders().empty());
}

}  // namespace
}  // namespace hansa::staging
