// What a job's environment becomes at home and elsewhere.
#include "src/backends/shared/environment/job_environment.hpp"

#include <gtest/gtest.h>

#include "src/node/run/search_paths.hpp"

namespace hansa {
namespace {

using Variables = std::map<std::string, std::string>;

// Of a job that was submitted at wujiang and runs at `site`.
Variables environment_at(const std::string& site, const Variables& sent) {
  StartRun start{
      .run = {.job = {.number = 7}, .epoch = Epoch{1}}, .job_name = "wujiang-7", .origin = SiteName{"wujiang"}};
  start.allocation = {.pool = "cpu", .per_node = {.cores = 1}, .nodes = {{.node = 0}}};
  JobPayload payload;
  payload.environment = sent;
  return job_environment(start, payload,
                         {.site = SiteName{site},
                          .run = "r",
                          .work_folder = "/run/work",
                          .tmp_folder = "/run/tmp",
                          .home_folder = "/run/tmp/home",
                          .account = {.user = "nobody", .shell = "/bin/sh"}});
}

const Variables session{{"HANSA_EXPORT", "ALL"},
                        {"HOME", "/home/ana"},
                        {"TMPDIR", "/scratch/ana"},
                        {"USER", "ana"},
                        {"LOGNAME", "ana"},
                        {"SHELL", "/bin/zsh"},
                        {"SSH_AUTH_SOCK", "/tmp/agent"},
                        {"XDG_RUNTIME_DIR", "/run/user/1000"},
                        {"DBUS_SESSION_BUS_ADDRESS", "unix:path=/run/user/1000/bus"},
                        {"DISPLAY", ":0"},
                        {"TMUX", "/tmp/tmux"},
                        {"OMP_NUM_THREADS", "4"}};

TEST(JobEnvironment, AtHomeEverythingStaysAsItIs) {
  const auto found = environment_at("wujiang", session);
  for (const auto& [name, value] : session) {
    if (name == "HANSA_EXPORT") continue;
    ASSERT_TRUE(found.contains(name)) << name;
    EXPECT_EQ(found.at(name), value) << name;
  }
  EXPECT_FALSE(found.contains("HANSA_EXPORT")) << "it is for the host alone";
}

TEST(JobEnvironment, ElsewhereTheHostSetsTheAccountAndItsFolders) {
  const auto found = environment_at("taihu", session);
  EXPECT_EQ(found.at("HOME"), "/run/tmp/home");
  EXPECT_EQ(found.at("TMPDIR"), "/run/tmp");
  EXPECT_EQ(found.at("USER"), "nobody");
  EXPECT_EQ(found.at("LOGNAME"), "nobody");
  EXPECT_EQ(found.at("SHELL"), "/bin/sh");
  EXPECT_EQ(found.at("OMP_NUM_THREADS"), "4");
}

TEST(JobEnvironment, ElsewhereTheSubmittersSessionIsLeftOut) {
  const auto found = environment_at("taihu", session);
  for (const auto* name : {"SSH_AUTH_SOCK", "XDG_RUNTIME_DIR", "DBUS_SESSION_BUS_ADDRESS", "DISPLAY", "TMUX"})
    EXPECT_FALSE(found.contains(name)) << name;
}

TEST(JobEnvironment, WhatWasExportedByNameIsMeantForTheJob) {
  auto named = session;
  named["HANSA_EXPORT"] = "ALL,HOME,DISPLAY";
  const auto found = environment_at("taihu", named);
  EXPECT_EQ(found.at("HOME"), "/home/ana");
  EXPECT_EQ(found.at("DISPLAY"), ":0");
  EXPECT_FALSE(found.contains("SSH_AUTH_SOCK"));
  const auto by_a_program = environment_at("taihu", {{"XDG_CACHE_HOME", "/scratch/cache"}});
  EXPECT_EQ(by_a_program.at("XDG_CACHE_HOME"), "/scratch/cache");
}

TEST(JobEnvironment, AJobWithoutAHomeFolderHasOneOfItsOwn) {
  EXPECT_EQ(environment_at("wujiang", {}).at("HOME"), "/run/tmp/home");
}

TEST(JobEnvironment, TellsNothingOfTheJobThatSubmittedIt) {
  const auto found =
      environment_at("wujiang", {{"HANSA_ARRAY_TASK_ID", "3"}, {"HANSA_DATASET_X", "/x"}, {"HANSA_A", ""}});
  EXPECT_FALSE(found.contains("HANSA_ARRAY_TASK_ID"));
  EXPECT_FALSE(found.contains("HANSA_DATASET_X"));
  EXPECT_TRUE(found.contains("HANSA_A"));
}

TEST(JobEnvironment, HasNoLauncherOptionOfTheSbatchThatStartedItsSubmitter) {
  const auto found = environment_at("taihu", {{"HYDRA_BOOTSTRAP", "slurm"},
                                              {"HYDRA_LAUNCHER_EXTRA_ARGS", "--external-launcher"},
                                              {"OMPI_MCA_plm_slurm_args", "--cpu-bind=none"}});
  EXPECT_FALSE(found.contains("HYDRA_BOOTSTRAP"));
  EXPECT_FALSE(found.contains("HYDRA_LAUNCHER_EXTRA_ARGS"));
  EXPECT_TRUE(found.contains("OMPI_MCA_plm_slurm_args"));
}

TEST(JobEnvironment, AScriptIsNeverTheOutermostShell) {
  EXPECT_EQ(environment_at("taihu", {}).at("SHLVL"), "1");
  EXPECT_EQ(environment_at("taihu", {{"SHLVL", "0"}}).at("SHLVL"), "1");
  EXPECT_EQ(environment_at("taihu", {{"SHLVL", "3"}}).at("SHLVL"), "3");
}

TEST(SearchPaths, AreLookedAtElsewhereUnlessTheyWereNamed) {
  using Names = std::vector<std::string>;
  const Variables sent{
      {"HANSA_EXPORT", "ALL,PYTHONPATH"}, {"PATH", "/bin"}, {"PYTHONPATH", "/x"}, {"OUTPUT_PATH", "/y"}};
  EXPECT_EQ(search_paths_in(sent), Names{"PATH"});
}

TEST(SearchPaths, LoseTheFoldersThatDoNotExistHere) {
  std::vector<std::string> environment{"PATH=/no/such/bin:/usr/bin:src/tools:/bin", "LD_LIBRARY_PATH=/no/such/lib",
                                       "PYTHONPATH=", "LD_PRELOAD=/no/such.so /usr/bin", "NOPATH=/no/such"};
  drop_missing_folders({"PATH", "LD_LIBRARY_PATH", "PYTHONPATH", "LD_PRELOAD", "MANPATH"}, environment);
  EXPECT_EQ(environment, (std::vector<std::string>{"PATH=/usr/bin:src/tools:/bin", "PYTHONPATH=", "LD_PRELOAD=/usr/bin",
                                                   "NOPATH=/no/such"}));
}

TEST(SearchPaths, APathThatHasNothingLeftIsTheDefault) {
  std::vector<std::string> environment{"PATH=/nix/store/no-such/bin"};
  drop_missing_folders({"PATH"}, environment);
  EXPECT_EQ(environment, std::vector<std::string>{"PATH=/usr/local/bin:/usr/bin:/bin"});
}

// Of task 3 of job 7, which came from the region cn/east to the host qingyang through the centre gansu.
Variables environment_behind_centre(const Variables& sent) {
  StartRun start{.run = {.job = {.number = 7, .task = 3}}, .job_name = "gansu-3fa9c1-7_3", .origin = {"gansu"}};
  start.request = JobRequest{.user = "u12ab", .route = JobRoute{.owner = "0f", .region = "cn/east"}};
  start.allocation = {.pool = "cpu", .per_node = {.cores = 1}, .nodes = {{.node = 0}}};
  return job_environment(start, {.environment = sent}, {.site = {"qingyang"}, .account = {.user = "nobody"}});
}

TEST(JobEnvironment, BehindACentreItNamesTheCentreAndTheOriginsRegionButNotTheHost) {
  const auto found = environment_behind_centre(session);
  for (const auto* name : {"HANSA_SITE", "HANSA_CENTRE", "SLURM_CLUSTER_NAME"}) EXPECT_EQ(found.at(name), "gansu");
  for (const auto* name : {"HANSA_ORIGIN", "SLURM_SUBMIT_HOST"}) EXPECT_EQ(found.at(name), "cn/east");
  for (const auto& [name, value] : found) EXPECT_FALSE(value.contains("qingyang")) << name;
  EXPECT_FALSE(environment_at("taihu", found).contains("HANSA_CENTRE")) << "a child job does not inherit it";
}

TEST(JobEnvironment, BehindACentreTheUserHasTheNameInTheJobsOwnVariables) {
  for (const auto* name : {"HANSA_JOB_USER", "SLURM_JOB_USER"}) {
    EXPECT_EQ(environment_behind_centre(session).at(name), "ana");
    EXPECT_EQ(environment_behind_centre({}).at(name), "u12ab");
  }
  EXPECT_EQ(environment_behind_centre(session).at("USER"), "nobody");
}

}  // namespace
}  // namespace hansa
