// How a host tells apart the origins behind one centre.
#include "src/site/requests/run_index.hpp"

#include <gtest/gtest.h>

#include "tests/support/memory_store.hpp"

namespace hansa::test {
namespace {

struct RunsFromACentre : testing::Test {
  RunKey take(std::uint8_t store_number, const std::string& owner) {
    const RunKey run{{.store = {{store_number}}, .number = 17}, {1}};
    const JobRequest request{.user = "u12", .route = JobRoute{.owner = owner, .region = "cn/east"}};
    runs.note({PutRun{{.key = run, .origin = centre, .request = request}}});
    return run;
  }

  const SiteName centre{"gansu"};
  MemoryDisk disk;
  std::unique_ptr<MemoryStore> store = std::move(MemoryStore::open(disk, StoreId{})).value();
  RunIndex runs{{"qingyang"}, *store};
  const RunKey first = take(1, "0a"), second = take(2, "0b");
};

TEST_F(RunsFromACentre, EachOriginIsAPartyWithinTheCentresShare) {
  EXPECT_NE(runs.holder_of_run(first).party, runs.holder_of_run(second).party);
  EXPECT_EQ(runs.holder_of_run(first).site, centre.value);
  EXPECT_NE(runs.party_of_run(first), runs.party_of_run(second));
}

TEST_F(RunsFromACentre, TheCentreStaysThePeerButTheFilesAreTheOwners) {
  EXPECT_TRUE(runs.is_origin(centre, first));
  EXPECT_EQ(runs.owner_name_of(first, centre), name_of_owner(centre, "0a"));
  EXPECT_EQ(runs.owner_name_of(first, {"taihu"}), SiteName{"taihu"});
}

}  // namespace
}  // namespace hansa::test
