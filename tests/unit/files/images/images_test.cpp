#include <gtest/gtest.h>

#include "src/api/job_options/directives.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/reference.hpp"
#include "src/files/images/tool.hpp"
#include "src/scheduling/policy/image_rules.hpp"

namespace hansa::images {
namespace {

const std::string some_digest = "sha256:" + std::string(64, 'a');

TEST(ImageReference, DockerAndPyxisSpellTheSameImages) {
  const std::pair<std::string, std::string> cases[] = {
      {"python", "docker.io/library/python:latest"},
      {"docker://pytorch/pytorch:2.1-CUDA", "docker.io/pytorch/pytorch:2.1-CUDA"},
      {"registry-1.docker.io#ubuntu:22.04", "docker.io/library/ubuntu:22.04"},
      {"ana@Hub.Example#team/app:1", "hub.example/team/app:1"},
      {"hub#app", "hub:443/app:latest"},
      {"localhost:5000/app@" + some_digest, "localhost:5000/app@" + some_digest},
      {"docker-archive:/data/my app.tar:app:1", "archive/my_app.tar"}};
  for (const auto& [text, name] : cases) EXPECT_EQ(parse_reference(text)->name(), name);
}

TEST(ImageReference, WhatIsNoNameIsRefused) {
  for (const char* text :
       {"", "Python", "a b", "a:", "a@sha256:12", "hub.example/", "hub.example/team/../b", "#a", "./app", "/images/app",
        "oras://a/app.sif", "oci-archive:", "dir:/etc", "https://hub.example/a"})
    EXPECT_FALSE(parse_reference(text).ok()) << text;
}

TEST(ImageReference, OnlyLoopbackGoesWithoutTls) {
  EXPECT_TRUE(parse_reference("127.0.0.1:5000/a")->is_on_loopback());
  EXPECT_FALSE(parse_reference("127.0.0.1.example/a")->is_on_loopback());
}

TEST(ImageDocuments, APartThatLiesElsewhereIsRefused) {
  const auto with = [](const std::string& digest, const std::string& more) {
    return parse_manifest(R"({"config": {"size": 7, "digest": ")" + digest + "\"" + more + "}}");
  };
  EXPECT_EQ(with(some_digest, "")->bytes(), 7u);
  EXPECT_FALSE(with(some_digest, R"(, "urls": ["http://other.example"])").ok());
  EXPECT_FALSE(with("sha256:../../key", "").ok());
  EXPECT_FALSE(parse_image_config(R"({"config": {"Env": ["A=1\u0000B=2"]}})").ok());
}

TEST(ImageTools, TheLastMessageIsShownWithoutTheLoggersFields) {
  EXPECT_EQ(last_message("first\ntime=\"now\" level=fatal msg=\"no \\\"such\\\" tag\"\n"), "no \"such\" tag");
}

TEST(ImageOption, TheMarkOfPyxisBeginsNoComment) {
  for (const char* line : {"--container-image=hub.example#a # why", "--container-image hub.example\\#a"})
    EXPECT_TRUE(client::split_sbatch_words(line)->back().ends_with("hub.example#a"));
}

TEST(ImageOption, StepsGiveTheirImageOnlyIfTheyAgree) {
  using client::image_of_steps;
  EXPECT_EQ(image_of_steps("APP=hub.example#a\nsrun -n2 \\\n --container-image \"$APP\" sh -c '\nid'"),
            "hub.example#a");
  EXPECT_EQ(image_of_steps("srun --container-image=a id\nsrun --container-image=b id"), "");
  EXPECT_EQ(image_of_steps("# srun --container-image=a id\nsbatch --container-image=a next.sh"), "");
  EXPECT_EQ(image_of_steps("srun --container-image=$1 id"), "");
}

TEST(ImagePolicy, PrefixesCountByWholePartsAndMirrorsAsTheirRegistry) {
  const ImageRules rules{.repositories = {"hub.example:5000/team"},
                         .registries = {"hub.example:5000/team"},
                         .mirrors = {{"hub.example:5000", "near.example/hub"}}};
  const auto takes = [&](const std::string& name) {
    return !against_images(rules, {{.kind = VolumeKind::image, .name = name + ":1@" + some_digest}}, nullptr);
  };
  EXPECT_TRUE(takes("hub.example:5000/team/a"));
  EXPECT_TRUE(takes("near.example/hub/team/a"));
  EXPECT_FALSE(takes("hub.example:5000/team2/a"));
  EXPECT_EQ(repository_to_fetch(rules, "hub.example:5000/team/a"), "near.example/hub/team/a");
  EXPECT_EQ(repository_to_fetch(rules, "hub.example:5000/team2/a"), std::nullopt);
}

}  // namespace
}  // namespace hansa::images
