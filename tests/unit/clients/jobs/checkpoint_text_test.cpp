#include "src/clients/command/jobs/checkpoint_text.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace hansa::client {
namespace {

using nlohmann::json;

const json first_run{{"site", "taihu"}, {"epoch", 1}, {"bytes", 2048}, {"written", nullptr}};
const json second_run{{"site", "kunshan"}, {"epoch", 2}, {"bytes", 4096}, {"written", nullptr}};

json job_in(const std::string& state, json resumed, json copy, const std::string& problem) {
  return {{"state", state}, {"checkpoint", {{"resumed", resumed}, {"copy", copy}, {"problem", problem}}}};
}

TEST(CheckpointText, SaysFromWhatTheJobWentOn) {
  EXPECT_EQ(checkpoint_text(job_in("COMPLETED", first_run, nullptr, "")), "went on from run 1 at taihu (2.0 KiB)");
  EXPECT_EQ(checkpoint_text(job_in("RUNNING", first_run, second_run, "")),
            "went on from run 1 at taihu (2.0 KiB); the next run goes on from run 2 at kunshan (4.0 KiB)");
}

TEST(CheckpointText, SaysWhyThereWasNone) {
  EXPECT_EQ(checkpoint_text(job_in("RUNNING", nullptr, nullptr, "'model' is a pipe")),
            "began from the beginning; 'model' is a pipe");
  EXPECT_EQ(checkpoint_text({{"state", "RUNNING"}, {"checkpoint", nullptr}}), "");
}

TEST(CheckpointText, SaysHowMuchHasCome) {
  auto job = job_in("PENDING", nullptr, nullptr, "");
  job["reason"] = "Checkpoint";
  job["reason_code"] = "checkpoint";
  job["reason_values"] = {{"site", "taihu"}, {"bytes_here", 1024}, {"bytes", 4096}};
  EXPECT_EQ(checkpoint_text(job), "1.0 KiB of 4.0 KiB have come from taihu");
  EXPECT_EQ(reason_with_progress(job), "Checkpoint (25 %)");
  job["reason_values"]["bytes"] = 0;
  EXPECT_EQ(reason_with_progress(job), "Checkpoint") << "a released host does not say how much there is";
}

}  // namespace
}  // namespace hansa::client
