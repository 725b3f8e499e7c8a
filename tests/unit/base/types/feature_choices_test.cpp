#include "hansa/types/feature_choices.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

TEST(FeatureChoicesIn, AConstraintAreItsAlternatives) {
  for (const auto* text : {"v100|a100", "[v100|a100]", "(v100|a100)"})
    EXPECT_EQ(feature_choices_in(text), (FeatureChoices{{"v100", "a100"}})) << text;
  EXPECT_EQ(feature_choices_in("ib&(x|y|z),[ssd]"), (FeatureChoices{{"ib"}, {"x", "y", "z"}, {"ssd"}}));
}

TEST(FeatureChoicesIn, WhatOnlySlurmCanJudgeAreNone) {
  for (const auto* text : {"", "a|", "(", "()", "a*2|b", "!a", "a&b|c", "(a&b)|c", "[a*1&b*2]", "((a))"})
    EXPECT_EQ(feature_choices_in(text), FeatureChoices{}) << text;
  EXPECT_EQ(feature_choices_in(std::string(2'000, 'a')), FeatureChoices{});
}

}  // namespace
}  // namespace hansa
