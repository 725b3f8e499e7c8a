#include "src/backends/slurm/slurm_commands.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "hansa/types/option_texts.hpp"
#include "tests/contract/backend/backend_site.hpp"

namespace hansa {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class SlurmCommandsTest : public ::testing::Test {
 protected:
  Command submission(const std::map<std::string, std::string>& passed_through = {}) {
    const SlurmCommands commands(settings, "/state", SiteName{"taihu"});
    return commands.submit(start, pool, passed_options_in(passed_through), "/runs/shim", "/runs/7/control");
  }

  SlurmSettings settings;
  SlurmPool pool{.pool = "a100", .partition = "gpu", .gres = "gpu:a100", .nodes = {}};
  StartRun start = [] {
    StartOptions options{.time_limit = std::chrono::minutes(90)};
    options.allocation = {
        .pool = "a100", .per_node = {.accelerators = 4, .cores = 16, .memory_mib = 2'000}, .nodes = {{0, {}}, {1, {}}}};
    return start_of(run_number(7, 3), options);
  }();
};

TEST_F(SlurmCommandsTest, ASubmissionSaysWhatTheRunNeedsAndWhoseItIs) {
  const auto made = submission();
  for (const auto* word : {"--partition=gpu", "--nodes=2", "--cpus-per-task=16", "--mem=2000M", "--gres=gpu:a100:4",
                           "--no-requeue", "--time=90"})
    EXPECT_THAT(made.words, Contains(std::string(word)));
  EXPECT_THAT(made.words, Contains("--job-name=" + slurm_job_name(start.run)));
  EXPECT_THAT(made.words, Contains(HasSubstr("--comment=hansa run=")));
  EXPECT_EQ(made.input, "#!/runs/shim --batch\n/runs/7/control\n");
}

TEST_F(SlurmCommandsTest, AShellStartsAWrapperWhosePathFitsNoInterpreterLine) {
  const SlurmCommands commands(settings, "/state", SiteName{"taihu"});
  for (const auto& shim : {std::string("/my runs/shim"), "/" + std::string(120, 'x')}) {
    EXPECT_EQ(commands.submit(start, pool, {}, shim, "/runs/7/control").input,
              "#!/bin/sh\nunset SLURM_JWT\nexec '" + shim + "' '/runs/7/control'\n");
  }
}

// sbatch gives the node the environment that it has itself.
TEST_F(SlurmCommandsTest, NothingOfTheDaemonsEnvironmentGoesAlongWithASubmission) {
  ::setenv("HANSA_TEST_SECRET", "swordfish", 1);
  const auto made = submission();
  ::unsetenv("HANSA_TEST_SECRET");
  EXPECT_THAT(made.words, Contains("--export=ALL"));
  EXPECT_THAT(made.environment, Contains(HasSubstr("PATH=")));
  EXPECT_THAT(made.environment, Not(Contains(HasSubstr("swordfish"))));
}

TEST_F(SlurmCommandsTest, ARunIsFoundByItsName) {
  EXPECT_EQ(run_of_slurm_job(slurm_job_name(start.run)), start.run);
  EXPECT_FALSE(run_of_slurm_job("hansa-something"));
  EXPECT_FALSE(run_of_slurm_job("train"));
}

TEST_F(SlurmCommandsTest, AUserAddsOnlyWhatChangesNothingButTheJobsOwnNeeds) {
  const auto made =
      submission({{"constraint", "fast|new"}, {"exclusive", ""}, {"uid", "0"}, {"output", "/etc/passwd"}});
  EXPECT_THAT(made.words, Contains("--constraint=fast|new"));
  EXPECT_THAT(made.words, Contains("--exclusive"));
  EXPECT_THAT(made.words, Not(Contains(HasSubstr("uid"))));
  EXPECT_THAT(made.words, Not(Contains(HasSubstr("passwd"))));
}

TEST_F(SlurmCommandsTest, AUserCannotHaveSbatchReadAFileOfTheHost) {
  EXPECT_EQ(submission({{"nodelist", "/etc/hosts"}, {"exclude", "./hosts"}}).words, submission().words);
  EXPECT_THAT(submission({{"exclude", "n[1-2]"}}).words, Contains("--exclude=n[1-2]"));
}

// sbatch would take the operator's next option for its value.
TEST_F(SlurmCommandsTest, AnOptionThatLacksItsValueIsLeftOut) {
  settings.origin_arguments = {"* --account=guests"};
  pool.features = {"fast"};
  start.request.edit().resources.labels = {"fast"};
  for (const auto* option : {"network", "constraint", "licenses", "nodelist", "prefer", "profile", "switches", "tmp"})
    EXPECT_EQ(submission({{option, ""}}).words, submission().words) << option;
  EXPECT_EQ(submission({{"network", std::string(1, '\0')}}).words, submission().words);
  EXPECT_THAT(submission({{"contiguous", ""}}).words, Contains("--contiguous"));
}

TEST_F(SlurmCommandsTest, FeaturesAmongTheLabelsChooseTheNodes) {
  pool.features = {"fast", "new"};
  start.request.edit().resources.labels = {"new", "apptainer", "fast"};
  EXPECT_THAT(submission().words, Contains("--constraint=new&fast"));
  EXPECT_THAT(submission({{"constraint", "fast|old"}}).words, Contains("--constraint=fast|old"));
}

TEST_F(SlurmCommandsTest, AllMemoryOfANodeIsAskedForAsSuch) {
  start.request.edit().resources.whole_memory = true;
  const auto words = submission().words;
  EXPECT_THAT(words, Contains("--mem=0"));
  EXPECT_THAT(words, Not(Contains("--exclusive")));
}

// sbatch -n 48 -c 2 on nodes of 32 cores: the job may get any nodes that have them.
TEST_F(SlurmCommandsTest, AJobThatAskedForTasksLeavesTheNodesToSlurm) {
  auto& resources = start.request.edit().resources;
  resources.per_node = {.accelerators = 0, .cores = 96, .memory_mib = 9'600};
  resources.spread = {.parts = 48, .memory = true};
  const auto words = submission({{"ntasks", "48"}}).words;
  for (const auto* word : {"--ntasks=48", "--cpus-per-task=2", "--mem-per-cpu=100M"})
    EXPECT_THAT(words, Contains(std::string(word)));
  EXPECT_THAT(words, Not(Contains(HasSubstr("--nodes="))));
}

TEST_F(SlurmCommandsTest, ARangeOfNodesIsLeftToSlurmWhereTheRunMayGrow) {
  start.request.edit().resources.spread = {.nodes_max = 5, .grows = true};
  const std::map<std::string, std::string> passed{{"ntasks", "4"}, {"ntasks-per-node", "2"}, {"ntasks-by-node", ""}};
  EXPECT_THAT(submission(passed).words, ::testing::IsSupersetOf({"--nodes=2", "--ntasks=4"}));
  start.may_grow = true;
  EXPECT_THAT(submission(passed).words, ::testing::IsSupersetOf({"--nodes=2-5", "--ntasks-per-node=2"}));
  EXPECT_THAT(submission(passed).words, Not(Contains(HasSubstr("--ntasks="))));
}

TEST_F(SlurmCommandsTest, TheJobsStepsAreSignalledBySlurm) {
  EXPECT_THAT(submission({{"signal", "10@60"}}).words, Contains("--signal=10@60"));
  for (const auto* other : {"B:10@60", "10@60 --uid=0"})
    EXPECT_THAT(submission({{"signal", other}}).words, Not(Contains(HasSubstr("--signal"))));
}

TEST_F(SlurmCommandsTest, TasksShareTheCoresThatWereAgreedOn) {
  const auto made = submission({{"ntasks", "8"}, {"cpus-per-task", "4"}});
  for (const auto* word : {"--ntasks=8", "--cpus-per-task=4"}) EXPECT_THAT(made.words, Contains(std::string(word)));
  EXPECT_THAT(made.words, Not(Contains(HasSubstr("--mincpus"))));
  EXPECT_THAT(submission({{"ntasks", "6"}, {"cpus-per-task", "1"}}).words, Contains("--mincpus=16"));
}

TEST_F(SlurmCommandsTest, NobodyGetsMoreThanWasAgreedOn) {
  const auto made = submission({{"ntasks", "64"}, {"cpus-per-task", "64"}, {"gres", "gpu:8,licence:1"}});
  for (const auto* word : {"--ntasks=2", "--cpus-per-task=16", "--gres=gpu:a100:4,licence:1"})
    EXPECT_THAT(made.words, Contains(std::string(word)));
}

// A partition's MaxTime may be exactly what the job asks for.
TEST_F(SlurmCommandsTest, TheTimeLimitIsTheJobsOwnInWholeMinutes) {
  start.request.edit().resources.time_limit = std::chrono::hours(1);
  EXPECT_THAT(submission().words, Contains("--time=60"));
  start.request.edit().resources.time_limit = std::chrono::seconds(61);
  EXPECT_THAT(submission().words, Contains("--time=2"));
}

// Slurm may keep cores and memory of a node for itself: what is left, only Slurm knows.
TEST_F(SlurmCommandsTest, WholeNodesAreAskedForWithoutFigures) {
  start.request.edit().resources.exclusive = true;
  const auto whole = submission({{"ntasks", "8"}}).words;
  for (const auto* word : {"--exclusive", "--mem=0", "--ntasks=8"}) EXPECT_THAT(whole, Contains(std::string(word)));
  for (const auto* word : {"--mem=2000M", "--mincpus", "--cpus-per-task"})
    EXPECT_THAT(whole, Not(Contains(HasSubstr(word))));
  EXPECT_THAT(submission({{"cpus-per-task", "4"}}).words, Contains("--cpus-per-task=4"));
  pool.mixed = true;
  EXPECT_THAT(submission().words, Contains("--mem=2000M")) << "the figures choose the kind of node";
}

// It hands its own limits on to the job.
TEST_F(SlurmCommandsTest, SbatchIsStartedWithTheLimitsOfJobs) {
  settings.open_files = 512;
  EXPECT_EQ(submission().open_files, 512u);
}

TEST_F(SlurmCommandsTest, ThePolicyOfAnOriginComesLast) {
  settings.account = "hansa";
  settings.arguments = {"--nice=5"};
  settings.origin_arguments = {"* --qos=low", "wujiang --account=friends --qos=high", "other --qos=no"};
  const auto words = submission().words;
  const std::vector<std::string> last(words.end() - 5, words.end());
  EXPECT_EQ(last,
            (std::vector<std::string>{"--account=hansa", "--nice=5", "--qos=low", "--account=friends", "--qos=high"}));
}

TEST_F(SlurmCommandsTest, OverSshEveryWordArrivesAsItIs) {
  settings.ssh = "login1";
  settings.conf = "/etc/slurm a/slurm.conf";
  const auto words = submission({{"constraint", "it's"}}).words;
  EXPECT_EQ(words.front(), "ssh");
  EXPECT_EQ(words[words.size() - 2], "login1");
  EXPECT_THAT(words.back(), HasSubstr("'SLURM_CONF=/etc/slurm a/slurm.conf' 'sbatch' '--parsable'"));
  EXPECT_THAT(words.back(), HasSubstr("'--constraint=it'\\''s'"));
}

// Its socket would have too long a name, and ssh would refuse every command.
TEST_F(SlurmCommandsTest, InALongFolderEachCommandHasAConnectionOfItsOwn) {
  settings.ssh = "login1";
  const auto words_in = [&](const std::string& folder) {
    return SlurmCommands(settings, folder, SiteName{"taihu"}).jobs().words;
  };
  EXPECT_THAT(words_in("/home/hansa/taihu/state"), Contains("ControlPath=/home/hansa/taihu/state/ssh-%C"));
  EXPECT_THAT(words_in("/" + std::string(44, 'x')), Not(Contains(HasSubstr("Control"))));
}

TEST_F(SlurmCommandsTest, SlurmGetsTheUsersOwnOptionsAndNoOthers) {
  const auto words =
      submission(
          {{"ntasks", "2"}, {"ntasks-implied", ""}, {"gpus", "8"}, {"cpus-per-gpu", "4"}, {"mem-per-gpu", "500M"}})
          .words;
  for (const auto* word : {"--gpus=8", "--cpus-per-gpu=4", "--mem-per-gpu=500M"})
    EXPECT_THAT(words, Contains(std::string(word)));
  for (const auto* word : {"--ntasks", "--gres", "--cpus-per-task", "--mem=", "--mincpus"})
    EXPECT_THAT(words, Not(Contains(HasSubstr(word))));
}

TEST_F(SlurmCommandsTest, OwnOptionsBeyondTheAllocationGiveWayToItsFigures) {
  const auto words = submission({{"gpus", "9"},
                                 {"gpus-per-task", "5"},
                                 {"cpus-per-gpu", "5"},
                                 {"mem-per-cpu", "126M"},
                                 {"mem-per-gpu", "501M"},
                                 {"ntasks-per-node", "17"},
                                 {"ntasks-per-gpu", "9"}})
                         .words;
  EXPECT_EQ(words, submission().words);
}

TEST_F(SlurmCommandsTest, AModelIsSpelledAsTheClusterHasIt) {
  pool.gres = "gpu:A100";
  start.request.edit().resources.models = {"a100"};
  EXPECT_THAT(submission({{"gpus-per-node", "a100:4"}}).words, Contains("--gpus-per-node=A100:4"));
}

TEST_F(SlurmCommandsTest, EveryCommandHasTheDaemonsToken) {
  ::setenv("SLURM_JWT", "abc", 1);
  EXPECT_THAT(submission().environment, Contains("SLURM_JWT=abc"));
  EXPECT_THAT(submission().input, HasSubstr("unset SLURM_JWT\n"));
  EXPECT_THAT(SlurmCommands(settings, "/state", SiteName{"taihu"}).jobs().environment, Contains("SLURM_JWT=abc"));
  ::unsetenv("SLURM_JWT");
}

}  // namespace
}  // namespace hansa
