// Slurm's commands by their own habits: options, output, exit codes.
#include "hansa/types/option_texts.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

using Alias = CommandTest;

JobPayload payload_of(const Submission& job) {
  return *decode<JobPayload>(*job.payload);
}

TEST_F(Alias, SbatchReadsTheScriptAndItsOwnOptionsWin) {
  write("train.sh",
        "#!/bin/bash\n#SBATCH --job-name=train --nodes=2\n#SBATCH --ntasks-per-node=4 -c 2 --time=1-0\n"
        "#SBATCH --gres=gpu:a100:4 --mem=16G -p gpu -A lab\n#HANSA --region cn/east\necho hi\n");
  const auto ran = alias("sbatch", {"-t", "30", "--exclusive", "train.sh", "--epochs", "3"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "Submitted batch job 1042\n");
  const auto job = api_.submissions().at(0);
  EXPECT_EQ(job.request->name, "train");
  EXPECT_EQ(job.request->resources.nodes, 2u);
  EXPECT_EQ(job.request->resources.per_node, (NodeResources{.accelerators = 4, .cores = 8, .memory_mib = 16'384}));
  EXPECT_EQ(job.request->resources.time_limit, std::chrono::minutes(30));
  EXPECT_EQ(job.request->resources.pools, std::vector<std::string>{"gpu"});
  EXPECT_TRUE(job.request->resources.exclusive);
  EXPECT_EQ(job.request->wishes.region, "cn/east");
  const auto payload = payload_of(job);
  EXPECT_EQ(payload.arguments, (std::vector<std::string>{"--epochs", "3"}));
  EXPECT_EQ(payload.stdout_path, "slurm-%j.out");
  auto passed = option_texts(payload.passed_through);
  EXPECT_EQ(passed.erase("command") + passed.erase("umask") + passed.erase("group") + passed.erase("limits"), 4u);
  EXPECT_EQ(passed, (std::map<std::string, std::string>{
                        {"account", "lab"}, {"cpus-per-task", "2"}, {"ntasks", "8"}, {"ntasks-per-node", "4"}}));
}

TEST_F(Alias, SbatchPrintsWhatToolsParse) {
  EXPECT_EQ(alias("sbatch", {"--parsable", "--wrap=hostname"}).out, "1042\n");
  EXPECT_EQ(alias("sbatch", {"--wrap", "hostname"}).out, "Submitted batch job 1043\n");
  EXPECT_EQ(alias("sbatch", {"-Q", "--wrap", "hostname"}).out, "");
  EXPECT_EQ(alias("sbatch", {"-d", "afterok:1042", "--wrap=x"}).code, 0);
  EXPECT_EQ(api_.submissions().back().request->dependencies.at(0).job.number, 1042u);
}

TEST_F(Alias, SbatchTakesAScriptFromStandardInput) {
  write("piped", "#!/bin/sh\n#SBATCH -J piped -o log.%j\necho hi\n");
  const auto ran = alias("sbatch", {}, path("piped"));
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(api_.submissions().at(0).request->name, "piped");
  EXPECT_EQ(payload_of(api_.submissions().at(0)).stdout_path, "log.%j");
}

TEST_F(Alias, SbatchFailsWithOneSentenceAndExitCodeOne) {
  write("bad.sh", "#!/bin/sh\n\n#SBATCH --time=soon\n");
  const auto ran = alias("sbatch", {"bad.sh"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.err.find("hansa-sbatch: bad.sh, line 3: --time: 'soon' is not a time"), 0u);
  EXPECT_EQ(alias("sbatch", {"--nonsense", "bad.sh"}).code, 1);
  EXPECT_EQ(alias("sbatch", {"missing.sh"}).code, 1);
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(Alias, SqueueBySlurmsNameForgetsAJobFiveMinutesAfterItsEnd) {
  for (const auto& [number, seconds_ago] : {std::pair{1042, 301}, {1043, 200}}) {
    alias("sbatch", {"--wrap=true"});
    api_.finish(number, 0);
    api_.date_end(number, {(std::time(nullptr) - seconds_ago) * 1'000});
  }
  const std::string squeue = "$(dirname " HANSA_BINARY ")/slurm/squeue -h -o %i >listed 2>said ";
  EXPECT_EQ(shell(squeue + "-j 1042"), 1);
  EXPECT_EQ(read_all(path("said")).find("squeue: slurm_load_jobs error: Invalid job id specified"), 0u);
  EXPECT_EQ(shell(squeue + "-j 1043"), 0);
  EXPECT_EQ(shell(squeue + "-t all -j 1042,1043"), 0);
  EXPECT_EQ(read_all(path("listed")), "1043\n");
  EXPECT_EQ(alias("squeue", {"-h", "-o", "%i", "-t", "all", "-j", "1042"}).out, "1042\n");
}

TEST_F(Alias, SbatchTestOnlySubmitsNothing) {
  const auto ran = alias("sbatch", {"--test-only", "--wrap=x"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_NE(ran.err.find("Job to start at "), std::string::npos);
  EXPECT_NE(ran.err.find(" at wujiang in partition a100"), std::string::npos);
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(Alias, AnArraysTasksKnowHowManyTheyAre) {
  EXPECT_EQ(alias("sbatch", {"-a", "2-10:4%2", "--wrap=x"}).code, 0);
  const auto environment = payload_of(api_.submissions().at(0)).environment;
  EXPECT_EQ(environment.at("SLURM_ARRAY_TASK_COUNT"), "3");
  EXPECT_EQ(environment.at("SLURM_ARRAY_TASK_MIN"), "2");
  EXPECT_EQ(environment.at("SLURM_ARRAY_TASK_MAX"), "10");
  EXPECT_EQ(environment.at("SLURM_ARRAY_TASK_STEP"), "4");
  EXPECT_EQ(payload_of(api_.submissions().at(0)).stdout_path, "slurm-%A_%a.out");
}

TEST_F(Alias, AHostIsToldTheCoresOfATaskThatFollowFromItsAccelerators) {
  EXPECT_EQ(alias("sbatch", {"--gpus-per-task=2", "--cpus-per-gpu=3", "--wrap=x"}).code, 0);
  const auto passed = option_texts(payload_of(api_.submissions().at(0)).passed_through);
  EXPECT_EQ(passed.at("cpus-per-task"), "6");
  EXPECT_TRUE(passed.contains("cpus-per-task-implied"));
}

TEST_F(Alias, AnArraysStepIsTheOneThatIsWritten) {
  for (const auto& [array, step] : {std::pair{"4,6,8", "1"}, {"3-4:50", "50"}, {"0,1-9:4,20-30:5", "4"}}) {
    EXPECT_EQ(alias("sbatch", {"-a", array, "--wrap=x"}).code, 0);
    EXPECT_EQ(payload_of(api_.submissions().back()).environment.at("SLURM_ARRAY_TASK_STEP"), step) << array;
  }
}

TEST_F(Alias, SqueueShowsSlurmsColumns) {
  alias("sbatch", {"-J", "train", "-N", "2", "-n", "8", "-t", "2:00:00", "-p", "gpu", "--wrap=x"});
  const auto ran = alias("squeue", {});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out.substr(0, ran.out.find('\n')),
            "             JOBID PARTITION     NAME     USER ST       TIME  NODES NODELIST(REASON)");
  EXPECT_NE(ran.out.find("              1042       gpu    train"), std::string::npos);
  EXPECT_NE(ran.out.find(" PD       0:00      2 (Resources)\n"), std::string::npos);
  EXPECT_EQ(alias("squeue", {"-h", "-j", "1042", "-o", "%i %T %D %C %l"}).out, "1042 PENDING 2 8 2:00:00\n");
  EXPECT_EQ(alias("squeue", {"-h", "-O", "JobID:6,StateCompact:3"}).out, "1042  PD \n");
}

TEST_F(Alias, SqueueKeepsToWhatIsAskedFor) {
  alias("sbatch", {"-J", "one", "--wrap=x"});
  alias("sbatch", {"-J", "two", "-a", "1-3", "--wrap=x"});
  const auto ids = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"-h", "-o", "%i"});
    return alias("squeue", words).out;
  };
  EXPECT_EQ(ids({}), "1042\n1043_[1-3]\n");
  EXPECT_EQ(ids({"-n", "two"}), "1043_[1-3]\n");
  EXPECT_EQ(ids({"-t", "R"}), "");
  EXPECT_EQ(ids({"--sort=-i"}), "1043_[1-3]\n1042\n");
  api_.finish(1042, 0);
  EXPECT_EQ(ids({}), "1043_[1-3]\n");
  EXPECT_EQ(ids({"-t", "all"}), "1043_[1-3]\n1042\n");
  EXPECT_EQ(ids({"-j", "1042", "-t", "CD"}), "1042\n");
  EXPECT_EQ(alias("squeue", {"-j", "77"}).code, 1);
  EXPECT_EQ(alias("squeue", {"-t", "SLEEPING"}).code, 1);
}

TEST_F(Alias, SqueueShowsTheJobsThatThereAre) {
  alias("sbatch", {"-J", "one", "--mem=2G", "--wrap=x"});
  EXPECT_EQ(alias("squeue", {"-h", "-j", "1042,77", "-o", "%i %m"}).out, "1042 2G\n");
  EXPECT_EQ(alias("squeue", {"--nohead", "--noconvert", "-O", "JobID:6,MinMemory:6|,State"}).out.substr(0, 13),
            "1042  2048M |");
  EXPECT_EQ(alias("squeue", {"-h", "-t", "s,Preempted", "-o", "%i"}).out, "");
  EXPECT_EQ(alias("squeue", {"-h", "-M", "taihu"}).out, "");
  EXPECT_NE(alias("squeue", {"-h", "-M", "all"}).out, "");
}

TEST_F(Alias, SqueueShowsTheTasksThatWaitInAnArrayTogetherOrOneByOne) {
  alias("sbatch", {"-a", "1-3,7%2", "--wrap=x"});
  EXPECT_EQ(alias("squeue", {"-h", "-o", "%i %K"}).out, "1042_[1-3,7%2] 1-3,7%2\n");
  EXPECT_EQ(alias("squeue", {"-h", "-r", "-o", "%i %K"}).out, "1042_1 1\n1042_2 2\n1042_3 3\n1042_7 7\n");
}

TEST_F(Alias, EveryFieldOfSlurmKeepsItsColumn) {
  alias("sbatch", {"-n3", "--wrap=x"});
  EXPECT_EQ(alias("squeue", {"-O", "JobID:6,NumTasks:9,RestartCnt:2"}).out, "JOBID TASKS    RE\n1042  3        0 \n");
  EXPECT_EQ(alias("squeue", {"-h", "-o", "%i%%%t"}).out, "1042%PD\n");
  EXPECT_EQ(alias("sinfo", {"-s", "-M", "taihu", "-O", "NodeAI:11,GresUsed:"}).out,
            "NODES(A/I) GRES_USED\n1/1        gpu:nvidia-a100:4\n");
  EXPECT_EQ(alias("squeue", {"-O", "NumTask"}).code, 1);
}

TEST_F(Alias, SinfoSortsAndChoosesNodesByWhetherTheyAnswer) {
  EXPECT_EQ(alias("sinfo", {"-h", "-r", "-S", "V,-t", "-o", "%V %t"}).out,
            "taihu idle\ntaihu alloc\nwujiang mix\nwujiang idle\n");
  EXPECT_EQ(alias("sinfo", {"-h", "--dead"}).out, "");
  EXPECT_EQ(alias("sinfo", {"-R"}).out, "REASON               USER      TIMESTAMP           NODELIST\n");
}

TEST_F(Alias, ScancelOfAnEndedJobIsNoError) {
  alias("sbatch", {"--wrap=x"});
  EXPECT_EQ(alias("scancel", {"1042"}).code, 0);
  EXPECT_EQ(api_.acts().at(0).states,
            (std::vector<std::string>{"PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"}))
      << "the daemon leaves alone what is in no such state";
}

TEST_F(Alias, ScancelTakesTasksInBrackets) {
  EXPECT_EQ(alias("sbatch", {"-a", "1-3", "--wrap=x"}).code, 0);
  for (const int task : {1, 2, 3}) api_.split_off(1042, task);
  EXPECT_EQ(alias("scancel", {"1042_[1,3]"}).code, 0);
  ASSERT_EQ(api_.acts().size(), 2u);
  EXPECT_EQ(api_.acts()[1].job.task, 3);
  EXPECT_EQ(alias("scancel", {"77"}).code, 1);
  EXPECT_EQ(alias("scancel", {}).code, 1);
  EXPECT_EQ(alias("scancel", {"--user", ""}).code, 1) << "a variable that is not set means nobody, not everybody";
  EXPECT_EQ(alias("scancel", {"-s", "LOUD", "1042"}).code, 1);
  EXPECT_EQ(alias("scancel", {"1042_1,1042_[2,3]"}).code, 0);
  EXPECT_EQ(api_.acts().size(), 5u);
}

TEST_F(Alias, AWordThatIsNoJobIsToldBeforeAnythingIsAsked) {
  for (const auto& words : {std::vector<std::string>{"scancel", "../x"}, {"squeue", "-j", "../x"}}) {
    const auto ran = alias(words[0], {words.begin() + 1, words.end()});
    EXPECT_EQ(ran.code, 1);
    EXPECT_EQ(ran.err.find("hansa-" + words[0] + ": '../x' is not a job: write SITE-NUMBER"), 0u) << ran.err;
  }
  EXPECT_EQ(api_.calls(), 0u);
}

TEST_F(Alias, ScancelByFilterEndsThoseAlone) {
  alias("sbatch", {"-J", "one", "--wrap=x"});
  alias("sbatch", {"-J", "two", "--wrap=x"});
  EXPECT_EQ(alias("scancel", {"-n", "two", "-t", "PD"}).code, 0);
  ASSERT_EQ(api_.acts().size(), 1u);
  EXPECT_EQ(api_.acts()[0].job.number, 1043u);
}

// Slurm's own example, which must not end a job that runs: scancel --state=PENDING ID.
TEST_F(Alias, ScancelAppliesFiltersToNamedJobsToo) {
  alias("sbatch", {"-J", "one", "-p", "gpu", "--wrap=x"});
  for (const auto& filter : {std::vector<std::string>{"-t", "RUNNING", "-n", "one"},
                             {"-u", "nobody-else"},
                             {"-n", "two"},
                             {"-p", "cpu"},
                             {"-t", "PENDING", "-n", "two"}}) {
    auto words = filter;
    words.emplace_back("1042");
    const auto ran = alias("scancel", words);
    EXPECT_EQ(ran.code, 0) << "a job that is left alone is no error: " << ran.err;
    EXPECT_EQ(ran.err, "");
  }
  EXPECT_TRUE(api_.acts().empty());
  EXPECT_EQ(alias("scancel", {"-t", "PD", "-n", "one", "-p", "gpu", "1042"}).code, 0);
  ASSERT_EQ(api_.acts().size(), 1u);
  EXPECT_EQ(api_.acts()[0].states, (std::vector<std::string>{"PENDING", "CONFIGURING"}))
      << "it may have started since it was listed";
  EXPECT_EQ(alias("scancel", {"-t", "RUNNING", "1042"}).code, 0);
  EXPECT_EQ(api_.acts().at(1).states, std::vector<std::string>{"RUNNING"}) << "the daemon leaves a waiting job alone";
  EXPECT_EQ(alias("scancel", {"-t", "PD", "77"}).code, 1);
}

TEST_F(Alias, SqueueAndScancelChooseByWhatAJobWasSubmittedWith) {
  alias("sbatch", {"--wrap=x"});
  alias("sbatch", {"-A", "Lab", "-q", "high", "--reservation=r", "--wckey=k", "-L", "ansys:2,abaqus", "--wrap=x"});
  for (const auto* filter : {"--account=lab", "--qos=high", "--reservation=r", "--licenses=ansys"})
    EXPECT_EQ(alias("squeue", {"-h", "-o", "%i", filter}).out, "1043\n") << filter;
  for (const auto* filter : {"--account=lab", "--qos=high", "--reservation=r", "--wckey=k"}) {
    EXPECT_EQ(alias("scancel", {filter, "1042"}).code, 0) << filter;
    EXPECT_EQ(alias("scancel", {filter}).code, 0) << filter;
  }
  ASSERT_EQ(api_.acts().size(), 4u);
  for (const auto& act : api_.acts()) EXPECT_EQ(act.job.number, 1043u);
}

TEST_F(Alias, ScancelTakesNeitherAnEmptyFilterNorASiteForAllJobs) {
  alias("sbatch", {"--wrap=x"});
  for (const auto* filter :
       {"--partition=", "--account=", "--qos=", "--nodelist=", "--wckey=", "--clusters=wujiang", ","})
    EXPECT_EQ(alias("scancel", {filter}).code, 1) << filter;
  EXPECT_EQ(alias("scancel", {"--sibling=taihu", "1042"}).code, 1);
  EXPECT_TRUE(api_.acts().empty());
}

TEST_F(Alias, ScancelAsksForEachJobAndTakesSilenceForNo) {
  for (const auto* name : {"one", "two", "three"}) alias("sbatch", {"-J", name, "--wrap=x"});
  write("answers", "n\nperhaps\nY\n");
  const auto ran = alias("scancel", {"-i", "-t", "PENDING"}, path("answers"));
  EXPECT_EQ(ran.out.find("Cancel job_id=1042 name=one partition=any [y/n]? "), 0u) << ran.out;
  ASSERT_EQ(api_.acts().size(), 1u);
  EXPECT_EQ(api_.acts()[0].job.number, 1043u);
}

TEST_F(Alias, ASignalToAJobThatWaitsIsAnErrorAndEndsNothing) {
  alias("sbatch", {"--wrap=x"});
  for (const auto& words : {std::vector<std::string>{"-s", "usr1", "1042"}, {"1042.0"}}) {
    const auto ran = alias("scancel", words);
    EXPECT_EQ(ran.code, 1);
    EXPECT_NE(ran.err.find("the job does not run"), std::string::npos) << ran.err;
  }
  EXPECT_EQ(alias("scancel", {"1042.x"}).code, 1);
  EXPECT_TRUE(api_.acts().empty());
}

TEST_F(Alias, VariablesGiveOptionsThatTheCommandLineOverrides) {
  alias("sbatch", {"-J", "one", "--wrap=x"});
  alias("sbatch", {"-J", "two", "--wrap=x"});
  environment_.insert(environment_.end(),
                      {"SQUEUE_FORMAT2=Name:4", "SQUEUE_SORT=-j", "SQUEUE_USERS=", "SCANCEL_NAME=two",
                       "SCANCEL_INTERACTIVE=false", "SINFO_FORMAT=%V", "SLURM_CLUSTERS=other"});
  EXPECT_EQ(alias("squeue", {}).out, "NAME\ntwo \none \n");
  EXPECT_EQ(alias("squeue", {"-h", "-o%i", "-Si"}).out, "1042\n1043\n");
  EXPECT_NE(alias("squeue", {"-l"}).out.find("TIME_LIMI"), std::string::npos);
  EXPECT_EQ(alias("sinfo", {"-h", "-t", "mix"}).out, "wujiang\n");
  EXPECT_EQ(alias("scancel", {}).code, 1);
  EXPECT_EQ(alias("squeue", {"-M", "other"}).code, 1) << "its jobs would seem to have ended";
  EXPECT_EQ(alias("scancel", {"1042", "1043"}).code, 0);
  ASSERT_EQ(api_.acts().size(), 1u);
  EXPECT_EQ(api_.acts()[0].job.number, 1043u);
}

TEST_F(Alias, SqueueShowsTimesAsSlurmTimeFormatSays) {
  alias("sbatch", {"--wrap=x"});
  environment_.emplace_back("SLURM_TIME_FORMAT=%Y/%m");
  EXPECT_EQ(alias("squeue", {"-h", "-o", "%V"}).out, "2026/03\n");
}

TEST_F(Alias, SqueueTakesItsListOfJobsWhereverSlurmDoes) {
  alias("sbatch", {"--wrap=x"});
  alias("sbatch", {"--wrap=x"});
  EXPECT_EQ(alias("squeue", {"-j", "-h", "-o", "%i"}).out, "1042\n1043\n");
  EXPECT_EQ(alias("squeue", {"--job", "-h", "-o", "%i", "1043,1043"}).out, "1043\n");
  EXPECT_EQ(alias("squeue", {"-j", ""}).code, 1) << "a variable that is not set";
}

TEST_F(Alias, SinfoChoosesNodesByTheirNamesOrByTheirPools) {
  EXPECT_EQ(alias("sinfo", {"-h", "-n", "taihu-a100-1,wujiang:a100", "-o", "%V %t %D"}).out,
            "wujiang mix 1\nwujiang idle 1\ntaihu idle 1\n");
  EXPECT_EQ(alias("sinfo", {"-h", "-n", "nosuch"}).out, "");
  EXPECT_EQ(alias("sinfo", {"-T"}).out, "No reservations in the system\n");
}

// The running tasks of an array that asked for one pool may be in others.
TEST_F(Alias, ScancelByPoolLeavesTasksInOthersAlone) {
  alias("sbatch", {"-a", "1-3", "-p", "gpu", "--wrap=x"});
  write("answers", "y\n");
  EXPECT_EQ(alias("scancel", {"-i", "-p", "gpu", "1042"}, path("answers")).code, 0);
  ASSERT_EQ(api_.acts().size(), 1u);
  EXPECT_EQ(api_.acts()[0].states, std::vector<std::string>{"PENDING"});
}

TEST_F(Alias, AnEmptyFilterOfSqueueMeansNobody) {
  alias("sbatch", {"--wrap=x"});
  for (const auto* filter : {"--user=", "--name=", "--partition=", "--user=,"}) {
    EXPECT_EQ(alias("squeue", {"-h", filter}).out, "") << filter;
  }
  EXPECT_NE(alias("squeue", {"-h", "--sort="}).out, "");
}

TEST_F(Alias, SinfoShowsPoolsAsPartitions) {
  const auto ran = alias("sinfo", {});
  EXPECT_EQ(ran.out,
            "PARTITION AVAIL  TIMELIMIT  NODES  STATE NODELIST\n"
            "a100         up   infinite      1    mix wujiang:a100\n"
            "a100         up   infinite      1   idle wujiang:a100\n"
            "a100         up   infinite      1  alloc taihu:a100\n"
            "a100         up   infinite      1   idle taihu:a100\n");
  EXPECT_EQ(alias("sinfo", {"-h", "-M", "taihu", "-t", "IDLE", "-o", "%P %D %t %G %c %m"}).out,
            "a100 1 idle gpu:nvidia-a100:8 64 1048576\n");
  EXPECT_EQ(alias("sinfo", {"-s", "-h", "-M", "taihu", "-o", "%F"}).out, "1/1/0/2\n");
}

TEST_F(Alias, EveryOneHasHelpAndAVersion) {
  for (const auto* name : {"sbatch", "squeue", "scancel", "sinfo"}) {
    EXPECT_NE(alias(name, {"--help"}).out.find(std::string("usage: hansa-") + name), std::string::npos);
    EXPECT_EQ(alias(name, {"--usage"}).out.find(std::string("Usage: hansa-") + name + " [options]"), 0u);
    EXPECT_EQ(alias(name, {"--version"}).out.find(std::string("hansa-") + name + " "), 0u);
  }
}

TEST_F(Alias, FetchCallsTheStreamsAsSbatchWasTold) {
  alias("sbatch", {"-J", "train", "--wrap=x"});
  api_.finish(1042, 0);
  const auto out = staging::chunk_hash("printed");
  const auto err = staging::chunk_hash("complained");
  const Manifest outputs{{{.path = ".hansa/stdout", .size_bytes = 7, .chunks = {out}},
                          {.path = ".hansa/stderr", .size_bytes = 10, .chunks = {err}}}};
  const std::map<ContentHash, std::string> chunks = {{out, staging::seal_chunk("printed")},
                                                     {err, staging::seal_chunk("complained")}};
  api_.put_output(outputs, chunks, "logs/%x-%j.out", "/home/ann/%j.err");
  EXPECT_EQ(hansa({"fetch", "1042", "results"}).code, 0);
  EXPECT_EQ(read_all(path("results/logs/train-1042.out")), "printed");
  EXPECT_EQ(read_all(path("results/1042.err")), "complained") << "a path of another place gives its last part";
  api_.put_output(outputs, chunks, "/dev/null", "../../%j.err");
  EXPECT_EQ(hansa({"fetch", "1042", "again"}).code, 0);
  EXPECT_EQ(read_all(path("again/1042.err")), "complained");
  EXPECT_FALSE(std::filesystem::exists(path("again/.hansa")));
  api_.put_output(outputs, chunks, "", "");
  EXPECT_EQ(hansa({"fetch", "1042", "plain"}).code, 0);
  EXPECT_EQ(read_all(path("plain/stdout")), "printed");
  EXPECT_EQ(read_all(path("plain/stderr")), "complained");
}

}  // namespace
}  // namespace hansa
