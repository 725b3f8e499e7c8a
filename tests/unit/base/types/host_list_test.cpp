#include "hansa/types/host_list.hpp"

#include <gmock/gmock.h>

namespace hansa {
namespace {

TEST(HostList, IsWrittenAsItIsRead) {
  EXPECT_THAT(*expand_host_list("a,n[08-10],r[1-2]x"), testing::ElementsAre("a", "n08", "n09", "n10", "r1x", "r2x"));
  for (const auto* list : {"login", "n1", "n[1-2]", "a,n[08-11,14,20-21],b7"})
    EXPECT_EQ(compact_host_list(*expand_host_list(list)), list);
  for (const auto* list : {"n[", "n]", "n[]", "n[3-1]", "n[1-999999999]", "n[1-999][1-999]"})
    EXPECT_FALSE(expand_host_list(list)) << list;
}

TEST(HostList, AShortTextTakesNeitherMuchMemoryNorMuchTime) {
  EXPECT_EQ(expand_host_list("node[000001-100000].cluster.example.org")->size(), 100'000u);
  EXPECT_FALSE(expand_host_list(std::string(240, 'n') + "[1-99999]"));
  EXPECT_FALSE(expand_host_list("n[1-99999][1" + std::string(30'000, ',') + "]"));
}

}  // namespace
}  // namespace hansa
