#include "src/node/pod/container_variables.hpp"

#include <gtest/gtest.h>

#include "src/base/os/words.hpp"

namespace hansa::kubernetes {
namespace {

RunSpec in_container(RunSpec spec) {
  const std::vector<std::string> container{"PATH=/opt/conda/bin", "LANG=C",
                                           "MODE=image",          "CONDA_ENVS_PATH=/opt/envs",
                                           "HOME=/root",          "NVIDIA_VISIBLE_DEVICES=GPU-7",
                                           "KUBERNETES_PORT=443", "ASCEND_RT_VISIBLE_DEVICES=0,1"};
  spec.environment.insert(spec.environment.end(), {"PATH=/hansa/bin:/venv/bin", "LANG=zh_CN", "MODE=user", "HOME=/h",
                                                   "NVIDIA_VISIBLE_DEVICES=all"});
  add_container_variables(c_strings(container).data(), spec);
  return spec;
}

TEST(ContainerVariables, WhatAWorkspaceHoldsComesBeforeWhatTheImageHas) {
  const auto spec = in_container({.environment = {"HANSA_IMAGE=app", "HANSA_WORKSPACE=dev", "CONDA_ENVS_DIRS=/own"}});
  EXPECT_EQ(spec.variable("PATH"), "/hansa/bin:/hansa-home/.local/bin:/opt/conda/bin");
  EXPECT_EQ(spec.variable("CONDA_ENVS_DIRS"), "/own:/opt/envs");
  EXPECT_EQ(spec.variable("CONDA_ENVS_PATH"), "");
}

TEST(ContainerVariables, AJobsOwnImageWinsOverAllThatItsUserDidNotName) {
  const auto spec = in_container({.environment = {"HANSA_IMAGE=app"}, .inherited = {"MODE", "NVIDIA_VISIBLE_DEVICES"}});
  EXPECT_EQ(spec.variable("PATH"), "/hansa/bin:/opt/conda/bin");
  EXPECT_EQ(spec.variable("LANG"), "C");
  EXPECT_EQ(spec.variable("MODE"), "user");
  EXPECT_EQ(spec.variable("HOME"), "/h");
  EXPECT_EQ(spec.variable("NVIDIA_VISIBLE_DEVICES"), "GPU-7");
  EXPECT_EQ(spec.variable("KUBERNETES_PORT"), "");
}

TEST(ContainerVariables, AnImageDoesNotChooseTheJobsDevices) {
  const auto spec = in_container({.environment = {"HANSA_IMAGE=app", "ASCEND_RT_VISIBLE_DEVICES=-1"}});
  EXPECT_EQ(spec.variable("ASCEND_RT_VISIBLE_DEVICES"), "-1");
}

TEST(ContainerVariables, ADefaultImageGivesAGuestNoLocale) {
  const std::vector<std::string> container{"LC_ALL=en_US.UTF-8"};
  for (const std::string origin : {"taihu", "wujiang"}) {
    RunSpec spec{.environment = {"HANSA_SITE=taihu", "HANSA_ORIGIN=" + origin}};
    add_container_variables(c_strings(container).data(), spec);
    EXPECT_EQ(spec.variable("LC_ALL"), origin == "taihu" ? "en_US.UTF-8" : "");
  }
}

TEST(ContainerVariables, ADefaultImageOnlyAddsToTheUsers) {
  const auto spec = in_container({});
  EXPECT_EQ(spec.variable("PATH"), "/hansa/bin:/venv/bin:/opt/conda/bin");
  EXPECT_EQ(spec.variable("LANG"), "zh_CN");
}

}  // namespace
}  // namespace hansa::kubernetes
