#include "src/site/staging/results/result_collector.hpp"
#include "src/site/staging/results/result_puller.hpp"
#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

// The run is an organisation's. The disk stays below its reserve for several tries.
struct ShortDisk : OnePart {
  ShortDisk() {
    party.group = party.id;
    options.state_folder = state.path();
    options.disk_free_min = 1ULL << 60;
    options.make_room = [this](std::uint64_t) {
      if (++requests == 20) options.disk_free_min = 0;
    };
  }
  std::optional<ChunkOwner> party_of_run(const RunKey&) override { return party; }

  ChunkOwner party = ChunkOwner::user("mei");
  int requests = 0;
  const std::string model = std::string(100'000, 'x');
  CheckpointWatcher watcher{context};
  ResultCollector collector{context, watcher, recollector};
  ResultPuller puller{context, downloads, recollector};
};

TEST_F(ShortDisk, OfAHostDelaysResultsAndLosesNone) {
  work.write("out", model);
  collector.start({run, payload, ""});
  EXPECT_EQ(next<OutputsCollected>().bytes, model.size());
}

TEST_F(ShortDisk, OfAnOriginDelaysResultsAndLosesNone) {
  listener = &puller;
  puller.start({run, peer, listed_at_peer(at_peer({{"out", model}}))});
  EXPECT_TRUE(next<OutputsHome>().missing.empty());
}

}  // namespace
}  // namespace hansa::staging
