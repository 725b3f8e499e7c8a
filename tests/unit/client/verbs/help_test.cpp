#include <gtest/gtest.h>

#include "src/client/verbs/verbs.hpp"

namespace hansa::client {
namespace {

TEST(Help, EveryVerbHasAnExample) {
  for (const auto& verb : verbs()) {
    EXPECT_NE(verb.examples.find("hansa " + std::string(verb.name)), std::string_view::npos) << verb.name;
    EXPECT_NE(help_of_all(verbs()).find("  " + std::string(verb.name) + " "), std::string::npos);
    EXPECT_NE(help_of(verb).find("examples:"), std::string::npos);
  }
}

}  // namespace
}  // namespace hansa::client
