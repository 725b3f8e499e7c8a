#include "src/site/staging/results/handed_on.hpp"

#include <gmock/gmock.h>

namespace hansa::staging {
namespace {

using testing::UnorderedElementsAre;

Manifest empty_files(const std::vector<std::string>& paths, std::vector<std::string> deleted = {}) {
  Manifest files{.changes = {.is_listed = true, .deleted = std::move(deleted)}};
  for (const auto& path : paths) files.entries.push_back({.path = path});
  return files;
}

std::vector<std::string> listed_paths(const Manifest& files) {
  std::vector<std::string> paths;
  std::ranges::transform(files.entries, std::back_inserter(paths), &ManifestEntry::path);
  return paths;
}

TEST(HandedOn, ChangesReachNeitherMountsNorTheCheckpointAndLogsAreNoInputs) {
  const JobPayload payload{.inputs = empty_files({"gone", "kept", "state/old", ".hansa-mounts/0/a"})};
  const auto changes = empty_files({"new", "state/torn", ".hansa/stdout", ".hansa-mounts/0/b"},
                                   {"gone", "state/old", ".hansa-mounts/0/a"});
  EXPECT_THAT(listed_paths(with_changes(payload, changes, "state", {}).value_or(JobPayload()).inputs),
              UnorderedElementsAre("kept", "new", "state/old", ".hansa-mounts/0/a"));
}

TEST(HandedOn, TheCheckpointDoesNotCountTowardsTheLimitsAndKeepsItsList) {
  const JobPayload payload{.inputs = empty_files({"a", "state/1", "state/2", ".hansa/checkpoint"})};
  const auto next = with_changes(payload, empty_files({"b"}), "state", {.entries_max = 2});
  EXPECT_THAT(listed_paths(next.value_or(JobPayload()).inputs), testing::Contains(".hansa/checkpoint"));
  EXPECT_FALSE(with_changes(payload, empty_files({"b", "c"}), "state", {.entries_max = 2}));
}

TEST(HandedOn, AResultThatTheLastRunNeverGotStillCountsAndOneThatItDeletedDoesNot) {
  const JobPayload payload{.inputs = empty_files({"out/draft"}), .outputs = {"out"}};
  const auto earlier = empty_files({"out/draft", "out/large", "scratch"});
  EXPECT_THAT(listed_paths(final_results(payload, earlier, empty_files({"out/last"}))),
              UnorderedElementsAre("out/large", "out/last"));
}

TEST(HandedOn, AJobThatAsksOnlyForChangesGetsThoseOfAllRuns) {
  const JobPayload payload{.inputs = empty_files({"code", "draft", "first"}), .outputs = {"*"}, .changes_only = true};
  EXPECT_THAT(listed_paths(final_results(payload, empty_files({"draft", "first"}), empty_files({"last"}, {"draft"}))),
              UnorderedElementsAre("first", "last"));
}

}  // namespace
}  // namespace hansa::staging
