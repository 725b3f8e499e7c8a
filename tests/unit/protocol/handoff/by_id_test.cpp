#include "protocol/handoff/by_id.hpp"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <random>

namespace hansa {
namespace {

struct Numbered {
  unsigned id = 0;
  unsigned value = 0;
};

struct NumberedTraits {
  using Id = unsigned;
  static Id& id(Numbered& numbered) { return numbered.id; }
};

TEST(ById, FindsWhatAMapFindsThroughInsertsErasuresCopiesAndMoves) {
  std::seed_seq seed{7};
  std::mt19937 random(seed);
  std::array<ById<Numbered, NumberedTraits>, 2> maps;
  std::array<std::map<unsigned, unsigned>, 2> expected;
  for (unsigned step = 0; step < 20'000; ++step) {
    const auto one = random() % 2, other = 1 - one, action = random() % 40;
    const auto id = static_cast<unsigned>(random() % 8);
    if (action < 10) {
      maps[one][id].value = expected[one][id] = step;
    } else if (action < 14) {
      maps[one].erase(id);
      expected[one].erase(id);
    } else if (action == 14) {
      maps[one] = maps[other];
      expected[one] = expected[other];
    } else if (action == 15) {
      std::swap(maps[one], maps[other]);
      std::swap(expected[one], expected[other]);
    } else if (action == 16) {
      maps[one].clear();
      expected[one].clear();
    }
    ASSERT_EQ(maps[one].contains(id), expected[one].contains(id)) << "step " << step;
    if (!expected[one].contains(id)) continue;
    ASSERT_EQ(maps[one].at(id).value, expected[one].at(id)) << "step " << step;
  }
}

}  // namespace
}  // namespace hansa
