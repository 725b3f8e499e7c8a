#include <gtest/gtest.h>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::vector<Verb> verbs_of_all_groups() {
  std::vector<Verb> all;
  for (const auto& group : verb_groups()) all.insert(all.end(), group.verbs.begin(), group.verbs.end());
  return all;
}

TEST(Help, ShowsEachOptionOfSubmitOnceAndTheCommonOnesFirst) {
  const auto help = help_of(Verb{.name = "submit"});
  for (const auto& option : options_of(Verb{.name = "submit"})) {
    const auto start = (option.letter != 0 ? std::string("\n  -") + option.letter + ", --" : "\n      --") +
                       std::string(option.name) + (option.joins_value() ? "[" : " ");
    EXPECT_NE(help.find(start), std::string::npos)
        << option.name << " is in no group of src/clients/command/shared/help.cpp";
    EXPECT_EQ(help.find(start), help.rfind(start)) << option.name;
  }
  EXPECT_LT(help.find("\ncommon options:\n"), help.find("--wrap"));
  EXPECT_LT(help.find("--wrap"), help.find("\nhardware options:\n"));
}

TEST(Help, GroupsVerbsByWhoNeedsThemInBothLanguages) {
  EXPECT_NE(help_of_all(verb_groups()).find("\n\nFor operators of a site:\n  init "), std::string::npos);
  set_language(Language::zh);
  for (const auto& group : verb_groups()) EXPECT_EQ(help_of_all(verb_groups()).find(group.heading), std::string::npos);
  set_language(Language::en);
}

TEST(Help, EveryVerbHasAnExample) {
  for (const auto& verb : verbs_of_all_groups()) {
    EXPECT_NE(verb.examples.find("hansa " + std::string(verb.name)), std::string_view::npos) << verb.name;
    EXPECT_NE(help_of_all(verb_groups()).find("  " + std::string(verb.name) + " "), std::string::npos);
    EXPECT_NE(help_of(verb).find("examples:"), std::string::npos);
  }
}

TEST(Help, OfEveryVerbIsMarkedForTranslation) {
  set_language(Language::zh);
  for (const auto& verb : verbs_of_all_groups()) {
    EXPECT_NE(tr(verb.summary), verb.summary);
    EXPECT_TRUE(verb.further.empty() || tr(verb.further) != verb.further) << verb.name;
    for (const auto& option : options_of(verb)) EXPECT_NE(tr(option.help), option.help);
  }
  set_language(Language::en);
}

}  // namespace
}  // namespace hansa::client
