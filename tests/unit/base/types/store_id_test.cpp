// A store's id says whose it is.
#include "hansa/types/store_id.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

const std::array<std::uint8_t, 16> some_bits{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};

IdentityKey key_of(std::uint8_t tenth_byte, std::uint8_t eleventh_byte = 0) {
  IdentityKey key{{1, 1, 2, 3, 5, 8, 13, 21, 34}};
  key.bytes[9] = tenth_byte;
  key.bytes[10] = eleventh_byte;
  return key;
}

TEST(StoreNames, NameTheirMakerAndNobodyElse) {
  const auto id = make_store_id(key_of(55), some_bits);
  EXPECT_TRUE(names_its_maker(id));
  EXPECT_TRUE(may_be_made_by(id, key_of(55)));
  EXPECT_FALSE(may_be_made_by(id, key_of(56)));
}

TEST(StoreNames, OfOneMakerDifferByWhatIsRandom) {
  auto other_bits = some_bits;
  other_bits[3] ^= 1;
  EXPECT_NE(make_store_id(key_of(55), some_bits), make_store_id(key_of(55), other_bits));
}

// What other builds made of the same key and bits must stay what they read in it.
TEST(StoreNames, HaveOneFormForEver) {
  EXPECT_EQ(to_hex(make_store_id(key_of(55), some_bits)), "010203040101020305080d1522375e1f");
}

TEST(StoreNames, OfOlderBuildsMayBeAnybodys) {
  const StoreId random{some_bits};
  EXPECT_FALSE(names_its_maker(random));
  EXPECT_TRUE(may_be_made_by(random, key_of(55)));
  EXPECT_TRUE(may_be_made_by(random, key_of(56)));
}

}  // namespace
}  // namespace hansa
