// These tests walk the table of verbs. A new verb or action fails them until its author has decided whether it asks at
// a terminal, whether it lists over time, and whether it reports something.
#include <gmock/gmock.h>

#include <map>
#include <set>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/shared/actions.hpp"
#include "src/clients/command/verbs/at_terminal.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// They print the bytes of a job, keep running for a person, or only confirm their act.
constexpr std::string_view without_json = "logs shell forward ssh-config web top logout discard hold";

// With the words that each needs.
constexpr std::string_view listings_over_time =
    "history,capacity,charges,usage,lending,audit list,bill list,rental list,voucher list,selling earnings,"
    "budget show lab,org usage";

// They show the present or one thing, or their act can be undone or repeated. "-" is the verb without an action.
const std::map<std::string, std::string> other_commands{
    {"audit", "verify"},
    {"backup", "- verify"},
    {"bill", "show correct export print import verify"},
    {"budget", "list create add change close reopen"},
    {"dataset", "add get link list copy"},
    {"federation", "create"},
    {"machine", "list images create start stop extend"},
    {"org",
     "list show register members invite invitations withdraw role link balance budget move pay requests dismiss top-up "
     "correct approve reject suspend sign-ins"},
    {"policy", "check test show"},
    {"rental", "offer"},
    {"selling", "show margin price reclaimable discount allow-loss refuse-loss storage"},
    {"services", "list show resize stop"},
    {"site", "check adopt"},
    {"system", "publish list"},  // publish asks by itself, after it has shown what would leave
    {"template", "list show submit"},
    {"token", "create list"},
    {"voucher", "add trust distrust claim key sign verify"},
    {"workspace", "list get"},
};
constexpr std::string_view other_verbs =
    "submit prepare queue job why logs shell forward ssh-config wait fetch hold release rerun quote status sites web "
    "top "
    "simulate version login logout init restore reload nodes check resume invite join";

struct VerbHabits : testing::Test {
  static bool is_in(std::string_view list, std::string_view word) {
    return std::ranges::count(split(list, ' '), word) > 0;
  }
  static bool takes(const Verb& verb, std::string_view option) {
    return std::ranges::count(options_of(verb), option, &Option::name) > 0;
  }
  static std::map<std::string, Verb> verbs_by_name() {
    std::map<std::string, Verb> verbs;
    for (const auto& group : verb_groups()) {
      for (const auto& verb : group.verbs) verbs.emplace(verb.name, verb);
    }
    return verbs;
  }
  static bool lists_over_time(const std::string& command) {
    return std::ranges::any_of(split(listings_over_time, ','),
                               [&](const std::string& line) { return line == command || line == command + " lab"; });
  }
};

TEST_F(VerbHabits, EveryVerbThatReportsSomethingHasJson) {
  for (const auto& [name, verb] : verbs_by_name())
    EXPECT_TRUE(takes(verb, "json") || is_in(without_json, name)) << "give hansa " << name << " the option --json";
}

TEST_F(VerbHabits, EveryCommandAsksOrListsOverTimeOrIsKnownToNeedNeither) {
  for (const auto& [name, verb] : verbs_by_name()) {
    for (const auto& form : forms_of(verb)) {
      const auto command = form.action.empty() ? name : name + " " + form.action;
      const auto others = other_commands.find(name);
      const bool is_other = others == other_commands.end()
                                ? is_in(other_verbs, name)
                                : is_in(others->second, form.action.empty() ? "-" : form.action);
      EXPECT_TRUE(may_ask(name, form.action) || lists_over_time(command) || is_other)
          << "hansa " << command << ": add it to the questions of at_terminal.cpp, or to a list of this test";
      EXPECT_TRUE(!may_ask(name, form.action) || takes(verb, "yes")) << "give hansa " << command << " the option --yes";
    }
  }
}

// No daemon listens, so only a command that reads its period first can name the wrong time.
TEST_F(VerbHabits, EveryListingOverTimeReadsSinceAndUntilWithTheSameParser) {
  Daemon daemon(DaemonAddress{.socket_path = "/nonexistent/hansa.sock"});
  Context context{.daemon = daemon};
  const auto verbs = verbs_by_name();
  for (const auto& line : split(listings_over_time, ',')) {
    for (const std::string wrong : {"--since", "--until"}) {
      auto words = split(line, ' ');
      words.insert(words.end(), {"--since=yesterday", "--until=now", wrong + "=soon"});
      const auto& verb = verbs.at(words.front());
      const auto args = parse_args(options_of(verb), std::span(words).subspan(1), verb.words);
      const auto outcome = args ? verb.run(context, *args) : args.error();
      ASSERT_FALSE(outcome) << line;
      EXPECT_THAT(outcome.error().text, testing::StartsWith(wrong + ": 'soon' is not a time: write a month")) << line;
    }
  }
}

TEST_F(VerbHabits, EveryNounThatListsAtATerminalNamesACommandThatAsksNothing) {
  const auto verbs = verbs_by_name();
  for (const auto& [name, verb] : verbs) {
    const auto listing = listing_for(name);
    if (listing.empty()) continue;
    const auto& lister = verbs.at(listing.front());
    const auto args = parse_args(options_of(lister), std::span(listing).subspan(1), lister.words);
    ASSERT_TRUE(args) << name;
    EXPECT_FALSE(may_ask(lister.name, action_in(lister, args->words))) << name;
  }
}

}  // namespace
}  // namespace hansa::client
