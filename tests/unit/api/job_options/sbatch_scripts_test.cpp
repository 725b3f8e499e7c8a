// What Hansa makes of a script's lines: one row for each way to write something that sbatch reads.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "hansa/types/option_texts.hpp"
#include "src/api/job_options/gather_form.hpp"
#include "src/api/job_options/submit_json.hpp"

namespace hansa::client {
namespace {

Result<SubmitForm> read_script_text(const std::string& lines) {
  const Work work{.script = "#!/bin/bash\n" + lines + "\necho done\n", .arguments = {}, .default_name = "job"};
  return gather_form(work, [](SubmitForm&) { return success(); });
}

SubmitForm form_of(const std::string& lines) {
  auto form = read_script_text(lines);
  EXPECT_TRUE(form.ok()) << lines << ": " << form.error().text;
  return form.ok() ? *form : SubmitForm{};
}

std::string resources_of(const std::string& lines) {
  const auto form = form_of(lines);
  const auto shape = shape_of(form);
  EXPECT_TRUE(shape.ok()) << lines;
  return shape.ok() ? resources_json(form, *shape).dump() : "";
}

struct Row {
  const char* lines;
  const char* meaning;  // somewhere among the resources, as the API has them
};

TEST(SbatchScript, SaysThatNoHostReadsAFileOfNodes) {
  const auto form = form_of("#SBATCH -w n1 -w ./hosts -x /etc/hosts");
  EXPECT_TRUE(option_texts(form.passed_through).empty());
  EXPECT_EQ(describe_limited_options(form), "no host applies --nodelist=./hosts, --exclude=/etc/hosts");
}

TEST(SbatchScript, AsksForNodesAndCores) {
  const Row rows[] = {
      {"#SBATCH -n 4", R"("nodes":1,"cores_per_node":4)"},
      {"#SBATCH--ntasks=4", R"("nodes":1,"cores_per_node":4)"},
      {"#SBATCH --ntasks=' +4'", R"("nodes":1,"cores_per_node":4)"},
      {"#SBATCH --tasks=4", R"("nodes":1,"cores_per_node":4)"},
      {"#SBATCH -N 2 --ntasks-per-node=4 -c 2", R"("nodes":2,"cores_per_node":8)"},
      {"#SBATCH -N 2-4", R"("nodes":2,"cores_per_node":1)"},
      {"#SBATCH -N 4 -n 2", R"("nodes":2,"cores_per_node":1)"},
      {"#SBATCH -n 8 --ntasks-per-node=4", R"("nodes":2,"cores_per_node":4)"},
      {"#SBATCH -N 2 -n 4 --ntasks-per-node=3", R"("nodes":2,"cores_per_node":3)"},
      {"#SBATCH -n 1 --ntasks-per-node=4", R"("nodes":1,"cores_per_node":1)"},
      {"#SBATCH -w n[1-2],n1,m", R"("nodes":3,"cores_per_node":1)"},
      {"#SBATCH -w n[1-3] -n 2", R"("nodes":2,"cores_per_node":1)"},
      {"#SBATCH -w n[1-3] -N 1", R"("nodes":1,"cores_per_node":1)"},
      {"#SBATCH -w n[1-3] -N 1-4", R"("nodes":3,"cores_per_node":1)"},
      {"#SBATCH -w n[1-3] -w n1", R"("nodes":1,"cores_per_node":1)"},
      {"#SBATCH -w n1 -n 8 --ntasks-per-node=4", R"("nodes":2,"cores_per_node":4)"},
      {"#SBATCH -O -n 100 -c 2", R"("nodes":1,"cores_per_node":2)"},
      {"#SBATCH -N 1 --threads-per-core=2", R"("nodes":1,"cores_per_node":2)"},
      {"#SBATCH -B 2:8", R"("nodes":1,"cores_per_node":16)"},
      {"#SBATCH --exclusive", R"("exclusive":true)"},
      {"#SBATCH --mem=0", R"("whole_memory":true)"},
      {"#SBATCH -C 'ib&skylake'", R"("labels":["ib","skylake"])"},
      {"#SBATCH --partition=gpu", R"("pools":["gpu"],"home_pools_only":true)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
}

TEST(SbatchScript, TakesMoreNodesWhereOneIsTooSmall) {
  const Row rows[] = {
      {"#SBATCH -n 48", R"("spread":{"parts":48,"accelerators":true,"memory":true})"},
      {"#SBATCH -n 48 --mem=4G", R"("spread":{"parts":48,"accelerators":true})"},
      {"#SBATCH -n 48 --gres=gpu:1", R"("spread":{"parts":48,"memory":true})"},
      {"#SBATCH -N 2-4 -n 48", R"("spread":{"parts":48,"nodes_max":4,)"},
      {"#SBATCH --gpus=16", R"("spread":{"parts":16,)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
  for (const auto* fixed : {"#SBATCH -N 2 -n 48", "#SBATCH -c 48", "#SBATCH --ntasks-per-node=48"})
    EXPECT_EQ(resources_of(fixed).find("spread"), std::string::npos) << fixed;
}

TEST(SbatchScript, WantsTheMostNodesOfARangeThatHaveATask) {
  const Row rows[] = {
      {"#SBATCH -N 2-4", R"("spread":{"parts":0,"nodes_max":4,"grows":true})"},
      {"#SBATCH -N 2-4 --gres=gpu:1 --ntasks-per-node=2", R"("nodes_max":4,"grows":true)"},
      {"#SBATCH -N 2-4 -n 3", R"("nodes_max":3,"accelerators":true,"memory":true,"grows":true)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
  for (const auto* fewest : {"#SBATCH -N 2-4 --use-min-nodes", "#SBATCH -N 2-4 -n 2", "#SBATCH -N 2-4 --gpus=4",
                             "#SBATCH -N 2-4 -n 4 --gpus-per-task=1"})
    EXPECT_EQ(resources_of(fewest).find("grows"), std::string::npos) << fewest;
}

TEST(SbatchScript, AsksForAccelerators) {
  const Row rows[] = {
      {"#SBATCH --gpus=2", R"("accelerators_per_node":2)"},
      {"#SBATCH --gpus=a100", R"("accelerators_per_node":1,"models":["a100"])"},
      {"#SBATCH --gpus-per-node=A100:4", R"("accelerators_per_node":4,"models":["A100"])"},
      {"#SBATCH --gres=gpu", R"("accelerators_per_node":1)"},
      {"#SBATCH --gres=gpu:1080ti", R"("accelerators_per_node":1,"models":["1080ti"])"},
      {"#SBATCH --gres=gres:gpu:a100:2(S:0)", R"("accelerators_per_node":2,"models":["a100"])"},
      {"#SBATCH --gpus=2 --cpus-per-gpu=8", R"("cores_per_node":16,"accelerators_per_node":2)"},
      {"#SBATCH --gpus=2 --ntasks-per-gpu=3", R"("cores_per_node":6,"accelerators_per_node":2)"},
      {"#SBATCH -n 4 --ntasks-per-gpu=2", R"("cores_per_node":4,"accelerators_per_node":2)"},
      {"#SBATCH --gpus-per-socket=2 --sockets-per-node=2", R"("accelerators_per_node":4)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
}

TEST(SbatchScript, HasATimeLimitInWholeMinutes) {
  const std::pair<const char*, std::uint64_t> rows[] = {
      {"90", 5'400},
      {"5:30", 360},
      {"1:00:01", 3'660},
      {"1-", 86'400},
      {"1-12", 129'600},
      {"0", 31'536'000},
      {"00:00:00", 31'536'000},
      {"Unlimited", 31'536'000},
      {"-1", 31'536'000},
      {"infinite", 31'536'000},
      {"9999-0", 315'360'000},
  };
  for (const auto& [text, seconds] : rows)
    EXPECT_EQ(form_of(std::string("#SBATCH --time=") + text).time_s, seconds) << text;
  EXPECT_FALSE(read_script_text("#SBATCH --time=soon").ok());
}

TEST(SbatchScript, NamesTasksOfAnArrayAsSlurmctldReadsThem) {
  const std::pair<const char*, const char*> rows[] = {
      {"1-4", "1-4"}, {"[1-4]", "1-4"}, {"[1-4]%2", "1-4%2"}, {"1,2,", "1,2"}, {"'1, 3'", "1,3"}, {"0-9:3%0", "0-9:3"},
  };
  for (const auto& [text, tasks] : rows)
    EXPECT_EQ(form_of(std::string("#SBATCH --array=") + text).array, tasks) << text;
}

TEST(SbatchScript, WaitsForOtherJobs) {
  const std::pair<const char*, const char*> rows[] = {
      {"0", "[]"},
      {"1041", R"([{"kind":"afterany","job":"1041"}])"},
      {"1041,1042", R"([{"kind":"afterany","job":"1041"},{"kind":"afterany","job":"1042"}])"},
      {"after:7", R"([{"kind":"after","job":"7"}])"},
      {"after:7+10", R"([{"kind":"after","job":"7","delay_s":600}])"},
      {"AfterOK:7_*", R"([{"kind":"afterok","job":"7"}])"},
      {"aftercorr:7", R"([{"kind":"aftercorr","job":"7"}])"},
      {"afterok:7?afterany:8",
       R"([{"kind":"afterok","job":"7","alternative":true},{"kind":"afterany","job":"8","alternative":true}])"},
  };
  for (const auto& [text, meaning] : rows)
    EXPECT_EQ(dependencies_json(form_of(std::string("#SBATCH -d ") + text)).dump(), meaning) << text;
}

TEST(SbatchScript, AsksForASignalAheadOfItsEnd) {
  const std::pair<const char*, const char*> rows[] = {
      {"USR1", "10@60"}, {"SIGUSR1@90", "10@90"}, {"B:10@5", "B:10@5"}, {"RB:term", "B:15@60"}};
  for (const auto& [text, signal] : rows)
    EXPECT_EQ(option_texts(form_of(std::string("#SBATCH --signal=") + text).passed_through).at("signal"), signal)
        << text;
  for (const auto* wrong : {"FOO", "USR1@soon", "99", "USR1@70000"})
    EXPECT_FALSE(read_script_text(std::string("#SBATCH --signal=") + wrong).ok()) << wrong;
}

TEST(SbatchScript, MayBeginLater) {
  EXPECT_EQ(form_of("#SBATCH --begin=now").begin_after_s, 0u);
  EXPECT_EQ(form_of("#SBATCH --begin=now+2hours").begin_after_s, 7'200u);
  EXPECT_EQ(form_of("#SBATCH -b 2020-01-01T00:00").begin_after_s, 0u) << "that time has come";
  EXPECT_FALSE(read_script_text("#SBATCH --begin=whenever").ok());
}

TEST(SbatchScript, HasItsOptionsInWhateverLinesSbatchReads) {
  EXPECT_EQ(form_of("  # a remark\n#SBATCH -J later").name, "later") << "an indented comment ends nothing";
  EXPECT_EQ(form_of("#SBATCH -J a \\\n#SBATCH -n 4").tasks, 4u) << "a backslash at the end means nothing";
  EXPECT_EQ(form_of("#SBATCH --job-name\n#SBATCH train").name, "train") << "a value may stand in the next line";
  EXPECT_EQ(form_of("#SBATCH -J one#two").name, "one");
  EXPECT_EQ(form_of(R"(#SBATCH -J "a \"b\"")").name, "a \"b\"");
  EXPECT_EQ(form_of("#SLURM -J old").name, "old");
  EXPECT_TRUE(form_of("#SBATCH -HQn 4").held) << "flags may be joined";
  EXPECT_EQ(form_of("#SBATCH -HQn 4").tasks, 4u);
}

TEST(SbatchScript, MayHaveLinesOfPbs) {
  const Row rows[] = {
      {"#PBS -l nodes=2:ppn=8,walltime=1:00:00,mem=4gb",
       R"("nodes":2,"cores_per_node":8,"memory_bytes_per_node":4294967296,"time_limit_s":3600)"},
      {"#PBS -l select=2:ncpus=8:mpiprocs=4", R"("nodes":2,"cores_per_node":8)"},
      {"#PBS -lnodes=1:ppn=2:gpus=1 -q gpu", R"("accelerators_per_node":1,"pools":["gpu"])"},
      {"#SBATCH -t 10\n#PBS -l walltime=00:20:00", R"("time_limit_s":1200)"},
      {"#SBATCH -t 10 --ignore-pbs\n#PBS -l walltime=00:20:00", R"("time_limit_s":600)"},
      {"echo start\n#PBS -l walltime=00:20:00", R"("time_limit_s":1200)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
  EXPECT_EQ(form_of("#PBS -N train").name, "train");
  EXPECT_EQ(form_of("#PBS is what we had").name, "job") << "a remark";
}

TEST(SbatchScript, MayHaveLinesOfLsf) {
  const Row rows[] = {
      {"#BSUB -n 2,4 -W 30", R"("cores_per_node":4,"time_limit_s":1800)"},
      {"#BSUB -M 1048576 -n 2", R"("memory_bytes_per_node":2147483648)"},
      {"#BSUB -x -q batch", R"("exclusive":true,"pools":["batch"])"},
      {"#PBS -l walltime=20\n#BSUB -W 30", R"("time_limit_s":1800)"},
  };
  for (const auto& row : rows) EXPECT_NE(resources_of(row.lines).find(row.meaning), std::string::npos) << row.lines;
  EXPECT_EQ(describe_limited_options(form_of("#BSUB -R 'span[ptile=4]' -J x")), "no host applies #BSUB -R");
}

TEST(SbatchScript, IsToldWhichOptionsNoHostApplies) {
  EXPECT_EQ(describe_limited_options(form_of("#SBATCH --exclusive=user --mem-bind=local --mail-type=END --nice=5")),
            "only hosts that run Slurm apply --exclusive=user, --mem-bind=local; no host applies --nice");
  EXPECT_EQ(describe_limited_options(form_of("#SBATCH --comment=x --propagate -v -t 10")), "");
  EXPECT_EQ(read_script_text("#SBATCH --mem-per=4G").error().text,
            "the script, line 2: --mem-per is ambiguous: it can mean --mem-per-cpu, --mem-per-gpu");
}

TEST(SbatchOddities, AreReadAsSbatchReadsThem) {
  EXPECT_TRUE(form_of("#SBATCH --gres=gpu:v100:1\n#SBATCH --gres=gpu:1").models.empty());
  EXPECT_TRUE(form_of("#SBATCH --mem-per-cpu=0").whole_memory);
  EXPECT_EQ(form_of("#SBATCH --output=\n#SBATCH -N2\n#SBATCH --").nodes, 2u);
}

}  // namespace
}  // namespace hansa::client
