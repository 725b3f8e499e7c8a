#include "hansa/types/translation.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

TEST(Translation, WithoutACatalogueTheValuesFillTheEnglishTextInTurn) {
  EXPECT_EQ(tr("{} of {}", "{}", std::string("{1}")), "{} of {1}");
  EXPECT_EQ(tr("a {} or {x} without values"), "a {} or {x} without values");
}

TEST(Translation, MayChangeTheOrderOfValuesButNeverTheValues) {
  static constexpr Translation catalogue[] = {{"{} of {}", "{2} 中的 {1}"}, {"no site", "没有站点"}};
  use_catalogue(catalogue);
  EXPECT_EQ(tr("{} of {}", "no site", "7"), "7 中的 no site");
  EXPECT_EQ(tr("not {}", "known"), "not known");
  use_catalogue({});
}

}  // namespace
}  // namespace hansa
