// Asking for help changes nothing. These tests walk the tables, so they also cover verbs and actions that are added.
#include <gmock/gmock.h>

#include <set>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/shared/actions.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

struct CommandHelp : CommandTest {
  // No daemon listens there, so a command that tries to act fails.
  void SetUp() override { environment_ = {"HANSA_SOCKET=" + path("absent.sock"), "HOME=" + path("")}; }

  static std::vector<client::Verb> all_verbs() {
    std::vector<client::Verb> all;
    for (const auto& group : client::verb_groups()) all.insert(all.end(), group.verbs.begin(), group.verbs.end());
    return all;
  }
  static std::set<std::string> actions_and_none(const client::Verb& verb) {
    std::set<std::string> actions{""};
    for (const auto& form : client::forms_of(verb)) actions.insert(form.action);
    return actions;
  }
  static bool is_help(const Ran& ran) { return ran.code == 0 && ran.err.empty() && ran.out.contains("\nusage: hansa"); }
  Ran typed(const std::string& line) { return hansa(split(line, ' ')); }
};

TEST_F(CommandHelp, ShortHelpWorksForEveryVerbAndActionExceptTheListings) {
  std::vector<std::string> listings;
  for (const auto& verb : all_verbs()) {
    for (const auto& action : actions_and_none(verb)) {
      const auto command = std::string(verb.name) + (action.empty() ? "" : " " + action);
      EXPECT_EQ(typed(command + " --help").out, client::help_of(verb, action));
      if (!is_help(typed(command + " -h"))) listings.push_back(command);
    }
  }
  EXPECT_THAT(listings, testing::UnorderedElementsAreArray(split(
                            "queue,history,sites,capacity,charges,usage,dataset list,workspace list,token list,bill "
                            "list,bill show,budget,budget list,budget show,voucher,voucher list,rental,rental "
                            "list,org,org list,org members,org invitations,org sign-ins,org balance,org "
                            "requests,machine,machine images,machine list,services,services list",
                            ',')));
}

TEST_F(CommandHelp, ACompleteCommandWithShortHelpDoesNothing) {
  for (const auto* line : {"-h", "bill -h close", "cancel 7 -h", "init new --site taihu -h", "simulate --jobs x -h",
                           "fetch 7 -h", "shell 7 -h", "logs -fh 7", "prepare --yes -h"})
    EXPECT_TRUE(is_help(typed(line))) << line;
  EXPECT_FALSE(std::filesystem::exists(path("new")));
}

TEST_F(CommandHelp, ScriptsThatActAndReadATableWithoutItsHeaderKeepWorking) {
  for (const std::string line : {"bill close hub", "bill --month 2026-03", "budget add lab 5 --reference r"}) {
    const auto ran = typed(line + " -h");
    EXPECT_FALSE(is_help(ran)) << line;
    EXPECT_EQ(ran.err, typed(line + " --noheader").err);
  }
}

TEST_F(CommandHelp, ValuesArgumentsOfJobsAndNoheaderDoNotAskForHelp) {
  for (const auto* line : {"submit -- df -h", "submit job.sh -h", "shell 7 df -h", "cancel --name -h",
                           "fetch --list -h 7", "charges 7 -h", "bill --noheader"})
    EXPECT_FALSE(is_help(typed(line))) << line;
  EXPECT_FALSE(is_help(alias("sbatch", {"-J", "-h", "job.sh", "--help"})));
  EXPECT_FALSE(is_help(alias("srun", {"df", "-h"})));
}

TEST_F(CommandHelp, SlurmsCommandsPrintHelpAlsoAfterOtherOptions) {
  for (const auto& verb : client::aliases()) {
    const std::string name(verb.name);
    EXPECT_EQ(is_help(alias(name, {"-h"})), name != "squeue" && name != "sinfo" && name != "sprio") << name;
    if (verb.words != client::Words::raw) continue;
    for (const auto* help : {"-h", "--help"}) EXPECT_TRUE(is_help(alias(name, {"-n", "2", help, "job.sh"}))) << name;
  }
}

TEST_F(CommandHelp, TheHelpOfAnActionLeavesOutTheOtherActions) {
  const auto help = typed("bill correct --help").out;
  EXPECT_EQ(typed("help bill correct").out, help);
  for (const auto* own :
       {"usage: hansa bill correct BILL CHARGE AMOUNT --reason TEXT\n\n", "  --reason", "faulty node"})
    EXPECT_THAT(help, testing::HasSubstr(own));
  for (const auto* foreign : {"--contract", "--noheader", "hansa bill sign"})
    EXPECT_THAT(help, testing::Not(testing::HasSubstr(foreign)));
}

TEST_F(CommandHelp, EveryActionThatAVerbOffersIsInItsUsage) {
  constexpr std::string_view mark = "choose one of ";
  for (const auto& verb : all_verbs()) {
    const auto actions = actions_and_none(verb);
    const auto error = actions.size() > 2 ? hansa({std::string(verb.name), "nonsense"}).err : "";
    if (!error.contains(mark)) continue;
    auto offered = error.substr(0, error.find(';')).substr(error.find(mark) + mark.size());
    std::erase(offered, ' ');
    EXPECT_THAT(split(offered, ','), testing::IsSubsetOf(actions)) << verb.name;
  }
}

TEST_F(CommandHelp, AMistypedVerbGetsASuggestionAndDoesNotRun) {
  for (const auto& verb : all_verbs()) {
    std::string swapped(verb.name);
    std::swap(swapped[1], swapped[2]);
    const auto ran = hansa({swapped});
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, testing::ContainsRegex("did you mean [a-z, ]*" + std::string(verb.name)));
  }
  for (const auto* word : {"sub", "SUBMIT", "submitt", "sumit"})
    EXPECT_THAT(typed(word).err, testing::HasSubstr("did you mean submit?"));
  EXPECT_THAT(typed("nonsense").err, testing::Not(testing::HasSubstr("did you mean")));
}

}  // namespace
}  // namespace hansa
