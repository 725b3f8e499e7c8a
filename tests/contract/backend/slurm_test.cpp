// What only the Slurm backend promises: its pools, how Slurm's ends are told, and who takes room there.
#include <signal.h>

#include <algorithm>
#include <fstream>

#include "src/node/run/start_claim.hpp"
#include "tests/contract/backend/slurm_fixture.hpp"

namespace hansa {
namespace {

using namespace std::chrono_literals;

TEST_F(SlurmBackendTest, PoolsAreAsSlurmHasThem) {
  const auto abilities = site.backend->abilities();
  ASSERT_FALSE(abilities.pools.empty());
  EXPECT_EQ(abilities.pools[0].name, "cpu");
  EXPECT_EQ(abilities.pools[0].nodes, 2u);
  EXPECT_EQ(abilities.pools[0].per_node, (NodeResources{.accelerators = 0, .cores = 32, .memory_mib = 64'000}));
  EXPECT_EQ(abilities.pools[1].per_node.accelerators, 8u);
  EXPECT_NE(std::find(abilities.labels.begin(), abilities.labels.end(), "apptainer"), abilities.labels.end());
}

TEST_F(SlurmBackendTest, AJobSeesItsAcceleratorsAndItsSlurm) {
  StartOptions options{.script = "echo $CUDA_VISIBLE_DEVICES/$SLURM_JOB_PARTITION/$SLURM_CPUS_PER_TASK"};
  options.environment = {{"SLURM_JOB_ID", "another machine's"}};
  options.allocation = {.pool = "a100", .per_node = {.accelerators = 2, .cores = 4}, .nodes = {{0, {0, 1}}}};
  perform(start_of(run, options));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "0,1/a100/4\n");
}

TEST_F(SlurmBackendTest, AJobWithoutAcceleratorsIsShownNone) {
  StartOptions options{.script = "echo ${CUDA_VISIBLE_DEVICES-unset}/$ZE_AFFINITY_MASK"};
  options.environment = {{"CUDA_VISIBLE_DEVICES", "0"}, {"ZE_AFFINITY_MASK", "0"}};
  perform(start_of(run, options));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "/-1\n");
}

TEST_F(SlurmBackendTest, AJobFindsWhatSbatchAndItsNodeSet) {
  run_before("sbatch", "export OMPI_MCA_plm_slurm_args=--external-launcher");  // as since Slurm 23.11
  perform(start_of(run, {.script = "echo $OMPI_MCA_plm_slurm_args/$ENVIRONMENT/${LC_ALL-unset}"}));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "--external-launcher/BATCH/unset\n");
}

TEST_F(SlurmBackendTest, AJobHasTheLimitsOfJobsAndNotThoseOfTheDaemon) {
  site.down();
  site.settings.open_files = 300;
  site.up();
  perform(start_of(run, {.script = "ulimit -S -n; ulimit -S -c"}));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "300\n0\n");
}

// Whose profile may take a minute, or hang; Slurm says to the job when it did.
TEST_F(SlurmBackendTest, NoLoginShellIsOpenedForAJob) {
  perform(start_of(run, {.script = "echo ${SLURM_GET_USER_ENV:-none}"}));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "none\n");
}

// Without its tasks srun would start one of four.
TEST_F(SlurmBackendTest, AJobOfSeveralTasksHasThemInSlurm) {
  auto start = start_of(run, {.allocation = {.pool = "cpu", .per_node = {.cores = 4}, .nodes = {{0, {}}}}});
  JobPayload payload;
  payload.script = "#!/bin/sh\necho $SLURM_NTASKS/$SLURM_CPUS_PER_TASK\n";
  payload.passed_through.words = {{"ntasks", "2"}, {"cpus-per-task", "2"}};
  start.payload = EncodedPayload(encode(payload));
  perform(start);
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "2/2\n");
}

TEST_F(SlurmBackendTest, AJobOfExactlyThePartitionsMaxTimeStarts) {
  shell("scontrol update partition=cpu maxtime=60");
  perform(start_of(run, {.time_limit = std::chrono::hours(1)}));
  EXPECT_TRUE(site.await<RunEnded>(run));
  shell("scontrol update partition=cpu maxtime=infinite");
}

TEST_F(SlurmBackendTest, AJobThatTakesWholeNodesHasAllOfThem) {
  auto start = start_of(run, {.script = "echo $SLURM_CPUS_ON_NODE/$SLURM_JOB_CPUS_PER_NODE"});
  start.request.edit().resources.exclusive = true;
  perform(start);
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "32/32\n");
}

TEST_F(SlurmBackendTest, ARevokedRunNeverStartsThoughSlurmHasIt) {
  shell("scontrol update partition=cpu state=down");
  perform(start_of(run, {.script = "echo started"}));
  ASSERT_TRUE(eventually([&] { return submissions(run) == 1; }));
  perform(ClaimRun{run});
  ASSERT_TRUE(site.await<ClaimDecided>(run));
  EXPECT_TRUE(site.await<ClaimDecided>(run)->won);
  EXPECT_TRUE(eventually([&] { return shell("test -z \"$(squeue -h -n " + name() + ")\"") == 0; }));
  shell("scontrol update partition=cpu state=up");
  EXPECT_EQ(site.output_of(run), "");
}

TEST_F(SlurmBackendTest, AJobCancelledInSlurmIsToldSo) {
  // What is cancelled just as the controller comes up may be its own doing.
  ASSERT_TRUE(eventually([] {
    return shell(
               "up=$(TZ=UTC scontrol show config | sed -n 's/^BOOT_TIME *= //p'); "
               "test $(($(date +%s) - $(date -ud \"$up\" +%s))) -gt 11") == 0;
  }));
  perform(start_of(run, {.script = "sleep 600"}));
  ASSERT_TRUE(site.await<RunStarted>(run));
  shell("scancel -n " + name());
  const auto ended = site.await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::cancelled);
  EXPECT_EQ(ended->outcome.reason.text(), "cancelled in Slurm");
}

TEST_F(SlurmBackendTest, TooMuchMemoryIsOutOfMemory) {
  StartOptions options{.script = "exec python3 -c 'import time; x = bytearray(400 << 20); time.sleep(60)'"};
  options.allocation.per_node.memory_mib = 100;
  perform(start_of(run, options));
  const auto ended = site.await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::out_of_memory) << ended->outcome.reason.text();
}

TEST_F(SlurmBackendTest, AWrapperThatWasKilledIsNoticedAndTheRunIsOver) {
  perform(start_of(run, {.script = "echo $$; exec sleep 600"}));
  ASSERT_TRUE(site.await<RunStarted>(run));
  ASSERT_TRUE(eventually([&] { return !site.output_of(run).empty(); }));
  const auto claim = read_claim(open_folder(control(run)).get());
  ASSERT_TRUE(claim);
  ::kill(claim->wrapper.pid, SIGKILL);
  const auto ended = site.await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::failed);
  EXPECT_EQ(ended->outcome.exit.signal, 9);
  EXPECT_TRUE(eventually([&] { return ::kill(std::stoi(site.output_of(run)), 0) != 0; })) << "the job lives on";
}

TEST_F(SlurmBackendTest, DrainedNodesAndForeignJobsTakeRoom) {
  shell("sbatch --output=/dev/null -p a100 --gres=gpu:a100:3 -c 5 --wrap 'sleep 30' >/dev/null");
  shell("scontrol update nodename=alpha-c1 state=drain reason=test");
  EXPECT_TRUE(load([&](const auto& report) {
    const bool drained = pool(report, "cpu") && pool(report, "cpu")->nodes_usable == 1;
    const bool foreign = std::any_of(report.uses.begin(), report.uses.end(), [](const auto& use) {
      return use.foreign && use.allocation.pool == "a100" && use.allocation.per_node.accelerators == 3 &&
             use.allocation.per_node.cores == 5;
    });
    return drained && foreign;
  }));
}

// A backend looks at its cluster before the rest of the daemon is up.
TEST_F(SlurmBackendTest, ASiteThatBeginsToListenIsToldTheLoadThoughItHasNotChanged) {
  site.restart();
  ASSERT_TRUE(site.await_any<LoadReported>());
  site.log.clear();
  perform(StopStrayRuns{});
  EXPECT_TRUE(site.await_any<LoadReported>());
}

TEST_F(SlurmBackendTest, AJobThatSlurmRefusesFailsToStartWithItsWords) {
  StartOptions options;
  options.allocation.per_node.memory_mib = 900'000;
  perform(start_of(run, options));
  const auto failed = site.await<StartFailed>(run);
  ASSERT_TRUE(failed);
  EXPECT_NE(to_text(failed->why).find("sbatch refused it"), std::string::npos) << to_text(failed->why);
}

// A slow machine makes the rounds rarer still.
TEST_F(SlurmBackendTest, ASlurmThatAnswersSlowlyIsAskedLessOftenWhileJobsGoOn) {
  site.settings.own.of<SlurmSettings>().poll_max = std::chrono::seconds(5);
  const auto slow = run_before("squeue", "echo >> $0.calls; sleep 0.3");
  const auto began = std::chrono::steady_clock::now();
  for (std::uint64_t number = 1; number <= 8; ++number) {
    perform(start_of(run_number(number), {.script = "sleep 0.5"}));
    ASSERT_TRUE(site.await<RunEnded>(run_number(number)));
  }
  const auto seconds = (std::chrono::steady_clock::now() - began) / std::chrono::seconds(1);
  const auto calls = std::ssize(BackendSite::read(slow + ".calls"));
  EXPECT_GT(calls, 0);
  EXPECT_LE(calls, 6 + seconds / 2) << "after the first answers they are three seconds apart";
}

TEST_F(SlurmBackendTest, AJobThatStartsOrEndsWithinARoundIsNotTakenForAHiddenOne) {
  const auto once = [](const std::string& change, const std::string& state) {
    return "if rm $0.go 2>/dev/null; then sleep 0.5; " + change + "; for i in $(seq 100); do squeue -h -n wrap -t " +
           state + " | grep -q 7:00 && break; sleep 0.1; done; fi";
  };
  const auto sinfo = run_before("sinfo", once("sbatch -Q -o /dev/null -t 7 --wrap 'sleep 60'", "running -o %l"));
  const auto squeue = run_before("squeue", once("scancel -n wrap", "cancelled -o %l"));
  site.log.clear();
  perform(StopStrayRuns{});
  ASSERT_TRUE(load([](const LoadReported& report) { return report.uses.empty(); }));
  for (const auto& [command, uses] : {std::pair{sinfo, 1u}, {squeue, 0u}}) {
    std::ofstream(command + ".go").close();
    EXPECT_TRUE(load([&, wanted = uses](const LoadReported& report) {
      EXPECT_TRUE(report.pools.empty() || !pool(report, "cpu")->others_wait);
      return report.problem.empty() && report.uses.size() == wanted;
    }));
  }
}

TEST_F(SlurmBackendTest, CommandsRunOverSsh) {
  const auto fake = site.folder.path() + "/bin";  // stands for ssh: its last word is the remote command line
  std::filesystem::create_directory(fake);
  std::ofstream(fake + "/ssh") << "#!/bin/sh\nfor last; do :; done\necho \"$last\" >> " << fake
                               << "/log\nexec sh -c \"$last\"\n";
  std::filesystem::permissions(fake + "/ssh", std::filesystem::perms(0755));
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", (fake + ":" + path).c_str(), 1);
  site.down();
  site.settings.own.of<SlurmSettings>().ssh = "login1";
  site.settings.own.of<SlurmSettings>().conf = slurm_folder() + "/alpha/slurm.conf";
  site.up();
  perform(start_of(run, {.script = "echo 'far away'"}));
  ASSERT_TRUE(site.await<RunEnded>(run));
  EXPECT_EQ(site.output_of(run), "far away\n");
  EXPECT_NE(BackendSite::read(fake + "/log").find("'sbatch' '--parsable'"), std::string::npos);
  ::setenv("PATH", path.c_str(), 1);
}

}  // namespace
}  // namespace hansa
