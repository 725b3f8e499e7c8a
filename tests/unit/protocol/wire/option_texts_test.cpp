// A job's options are fields in the program, and the texts of release 0.3.0 outside it.
#include "hansa/types/option_texts.hpp"

#include <gtest/gtest.h>

#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

TEST(OptionText, EachReleasedNameHasItsField) {
  OptionTexts texts{{"umask", "18"}, {"group", "100"}, {"signal", "B:10@60"}, {"return-home", "1"}};
  for (const auto* name :
       {"limits", "propagate", "account", "qos", "comment", "command", "mail-type", "mail-user", "open-mode", "chdir",
        "overcommit", "ntasks-implied", "cpus-per-task-implied", "ntasks-by-node", "sent-from"})
    texts[name];
  const auto options = passed_options_in(texts);
  EXPECT_TRUE(options.words.empty());
  EXPECT_EQ(options.umask, 022u);
  EXPECT_EQ(options.signal, (WarningSignal{10, 60, true}));
  EXPECT_EQ(option_texts(options), texts);
}

TEST(OptionText, UnknownAndMalformedOptionsPassASiteUnchanged) {
  const OptionTexts texts{{"later", "x"}, {"umask", "018"}, {"group", "staff"}, {"signal", "@"}, {"overcommit", "1"}};
  auto back = *decode<JobPayload>(encode(JobPayload{.passed_through = passed_options_in(texts)}));
  EXPECT_EQ(option_texts(back.passed_through), texts);
  EXPECT_FALSE(back.passed_through.group);
  back.passed_through.umask = 7;
  EXPECT_EQ(option_texts(back.passed_through).at("umask"), "7");
}

TEST(OptionText, AHomesLinesKeepTheirReleasedOrderAndWhatIsUnknown) {
  const std::string lines =
      "contiguous=\nntasks=4\narray=1-3\nremark-secrets-sent=A\nremark-secret-named=B\nremark=x=1\nremark=y\n"
      "remark-need=n\nremark-obstacle=o\nremark-needs-met=1\n";
  const HomeOptions options{{{"contiguous", ""}, {"ntasks", "4"}}, "1-3", "A", "B", {"x=1", "y"}, "n", "o", true, ""};
  EXPECT_EQ(home_options_in(lines), options);
  EXPECT_EQ(option_lines(options), lines);
  const auto later = "remark-later=1\n" + lines + "z=1\nno value";
  EXPECT_EQ(home_options_in(later).remarks, options.remarks);
  EXPECT_EQ(option_lines(home_options_in(later)), later);
}

}  // namespace
}  // namespace hansa
