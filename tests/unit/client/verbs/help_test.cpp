#include <gtest/gtest.h>

#include "hansa/types/translation.hpp"
#include "src/client/text/language.hpp"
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

TEST(Help, OfEveryVerbIsMarkedForTranslation) {
  set_language(Language::zh);
  for (const auto& verb : verbs()) {
    EXPECT_NE(tr(verb.summary), verb.summary);
    EXPECT_TRUE(verb.further.empty() || tr(verb.further) != verb.further) << verb.name;
    for (const auto& option : options_of(verb)) EXPECT_NE(tr(option.help), option.help);
  }
  set_language(Language::en);
}

}  // namespace
}  // namespace hansa::client
