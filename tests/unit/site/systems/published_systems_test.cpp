// Which job gets which parts of a published system, and which site may have them.
#include "src/site/systems/published_systems.hpp"

#include <gmock/gmock.h>

#include "hansa/types/site_abilities.hpp"
#include "messages/systems.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

SystemPart part_at(const std::string& mount, std::uint8_t number, bool is_compiled = false) {
  SystemPart part{.volume = {.kind = VolumeKind::environment, .mount = mount}, .is_compiled = is_compiled};
  part.volume.hash.bytes.fill(number);
  return part;
}

// The module solver loads fft, and addon loads the kept module paid.
Publication node_with_modules(std::uint8_t root = 1) {
  return {.architecture = "x86_64",
          .cpu_level = 3,
          .parts = {part_at("/", root), part_at("/apps/solver", 20), part_at("/apps/fft", 21, true),
                    part_at("/apps/addon", 22), part_at("/apps/plot", 23)},
          .trees = {"/usr", "/opt/tool"},
          .left_out = {"/apps/paid", "/opt/tool/etc/licence", "/usr/share/fonts/paid"},
          .programs = {"Rscript"},
          .module_paths = {"/apps/modules"},
          .modules = {{.path = "/apps/modules", .name = "solver", .folders = {"/apps/solver"}, .loads = {"fft"}},
                      {.path = "/apps/modules", .name = "fft", .folders = {"/apps/fft"}},
                      {.path = "/apps/modules", .name = "plot", .folders = {"/apps/plot"}},
                      {.path = "/apps/modules", .name = "addon", .folders = {"/apps/addon"}, .loads = {"paid"}},
                      {.path = "/apps/modules", .name = "paid", .stays = true}}};
}

struct PublishedSystemsTest : testing::Test {
  void SetUp() override { ASSERT_TRUE(systems.publish(node_with_modules())); }

  PublishedSystems::Parts parts() {
    return {.file = state.path("systems"),
            .pools = {{.name = "cpu", .nodes = 4, .per_node = {.cores = 4}},
                      {.name = "a100", .model = "nvidia-a100", .nodes = 1, .per_node = {.accelerators = 4, .cores = 4}},
                      {.name = "arm", .nodes = 1, .per_node = {.cores = 64}, .architecture = "aarch64"}},
            .kept_modules = {},
            .rule = [this] { return rule; },
            .find_volume = [](const ContentHash& hash) { return Result<Volume>(Volume{.hash = hash, .bytes = 100}); },
            .clock = [this] { return WallTime{++now_ms}; }};
  }
  JobSystem system_of(ScriptNeeds needs = {}) const {
    auto submitted = job;
    systems.add_to(submitted, payload, needs);
    return *submitted.system;
  }
  std::vector<std::string> mounts_of(ScriptNeeds needs = {}) const {
    const auto system = system_of(std::move(needs));
    std::vector<std::string> mounts;
    std::ranges::transform(system.volumes, std::back_inserter(mounts), &Volume::mount);
    return mounts;
  }
  static std::vector<ReasonId> problems_of(const PublishedSystems& published) {
    std::vector<SiteProblem> problems;
    published.add_problems(problems);
    std::vector<ReasonId> codes;
    std::ranges::transform(problems, std::back_inserter(codes), [](const auto& each) { return each.what.code; });
    return codes;
  }

  test::TemporaryFolder state;
  SystemRule rule;
  std::int64_t now_ms = 1'000;
  PublishedSystems systems{parts()};
  JobRequest job{.user = "mei", .resources = {.per_node = {.cores = 1}}};
  JobPayload payload;
  const SiteName wujiang{"wujiang"};
};

TEST_F(PublishedSystemsTest, AJobGetsTheRootAndOnlyTheModulesThatItUses) {
  EXPECT_THAT(mounts_of({.programs = {"Rscript"}}), ElementsAre("/"));
  EXPECT_THAT(mounts_of({.modules = {"solver"}}), ElementsAre("/", "/apps/solver", "/apps/fft"));
  EXPECT_THAT(mounts_of({.paths = {"/apps/plot/bin/plot"}}), ElementsAre("/", "/apps/plot"));
  payload.environment["LOADEDMODULES"] = "plot:paid";
  EXPECT_THAT(mounts_of(), ElementsAre("/", "/apps/plot"));
}

TEST_F(PublishedSystemsTest, OnlyCompiledModulesAskForTheProcessorOfHome) {
  EXPECT_EQ(system_of({.modules = {"plot"}}).cpu_level, 0U);
  EXPECT_EQ(system_of({.modules = {"solver"}}).cpu_level, 3U);
}

TEST_F(PublishedSystemsTest, OnlyThePathsThatTheSystemHoldsCountAsPublished) {
  ScriptNeeds needs{.paths = {"/opt/tool/bin/tool", "/scratch/mei", "/apps/fft/lib"}};
  systems.add_to(job, payload, needs);
  EXPECT_THAT(needs.published_paths, ElementsAre("/opt/tool/bin/tool", "/apps/fft/lib"));
}

TEST_F(PublishedSystemsTest, AJobThatNeedsWhatWasNotPublishedGetsNoSystem) {
  for (const auto* name : {"paid", "addon", "unknown", "?"})
    EXPECT_THAT(mounts_of({.modules = {name}}), IsEmpty()) << name;
  for (const auto* path : {"/apps/paid/bin/paid", "/opt/tool/etc", "/var/lib/database"})
    EXPECT_THAT(mounts_of({.paths = {path}}), IsEmpty()) << path;
  EXPECT_THAT(mounts_of({.programs = {"blender"}}), IsEmpty());
  EXPECT_THAT(mounts_of({.host_labels = {apptainer_label}}), IsEmpty());
  EXPECT_THAT(mounts_of({.architectures = {"aarch64"}}), IsEmpty());
  EXPECT_THAT(mounts_of({.host_software = true}), IsEmpty());
  payload.environment[system_files_variable] = "proj-data\t/usr/share/proj/grid\n";
  EXPECT_THAT(mounts_of(), ElementsAre("/"));
  payload.environment[system_files_variable] += "the font Paid\t/usr/share/fonts/paid/bold.ttf\n";
  EXPECT_THAT(mounts_of(), IsEmpty());
}

TEST_F(PublishedSystemsTest, JobsOnSeveralNodesInImagesFromLaptopsOrForOtherProcessorsGetNoSystem) {
  const auto plain = job;
  const std::vector<std::function<void()>> changes{[&] { job.resources.nodes = 2; },
                                                   [&] { job.volumes = {{.kind = VolumeKind::image}}; },
                                                   [&] { job.home.edit().is_remote = true; },
                                                   [&] { job.resources.architectures = {"aarch64"}; },
                                                   [&] { job.resources.per_node.cores = 64; },
                                                   [&] { job.resources.labels = {"module:gromacs"}; },
                                                   [&] { job.volumes.resize(volumes_per_job_max); }};
  for (std::size_t i = 0; i < changes.size(); ++i) {
    job = plain;
    changes[i]();
    EXPECT_THAT(mounts_of(), IsEmpty()) << i;
  }
}

TEST_F(PublishedSystemsTest, APoolsOwnSystemGoesBeforeTheOneForAll) {
  auto of_cards = node_with_modules(2);
  of_cards.pool = "a100";
  ASSERT_TRUE(systems.publish(of_cards));
  EXPECT_EQ(system_of().volumes.front().hash, part_at("/", 1).volume.hash);
  job.resources.per_node.accelerators = 1;
  EXPECT_EQ(system_of().volumes.front().hash, part_at("/", 2).volume.hash);
  of_cards.pool = "h100";
  EXPECT_FALSE(systems.publish(of_cards));
}

TEST_F(PublishedSystemsTest, AJobKeepsItsVersionOverAnUpdateButNotOverAWithdrawal) {
  const auto pinned = system_of();
  ASSERT_TRUE(systems.publish(node_with_modules(2)));
  EXPECT_NE(system_of(), pinned);
  EXPECT_TRUE(systems.may_send(pinned, wujiang));
  ASSERT_TRUE(systems.withdraw(""));
  EXPECT_THAT(mounts_of(), IsEmpty());
  ASSERT_TRUE(systems.publish(node_with_modules(2)));
  EXPECT_FALSE(systems.may_send(pinned, wujiang));
}

TEST_F(PublishedSystemsTest, ThePolicyNamesTheSitesThatMayHaveIt) {
  rule.sites = {"wu*"};
  EXPECT_TRUE(systems.may_send(system_of(), wujiang));
  EXPECT_FALSE(systems.may_send(system_of(), {"suzhou"}));
}

TEST_F(PublishedSystemsTest, AfterMoreIsKeptBackNoSiteGetsAVersionThatWasReadBefore) {
  const auto pinned = system_of();
  rule.kept = {"/opt/tool"};
  EXPECT_FALSE(systems.may_send(pinned, wujiang));
  EXPECT_THAT(mounts_of(), IsEmpty());
  EXPECT_THAT(problems_of(systems), ElementsAre(ReasonCode::system_holds_kept));
  auto again = node_with_modules(2);
  EXPECT_FALSE(systems.publish(again));
  again.kept_paths = rule.kept;
  ASSERT_TRUE(systems.publish(again));
  EXPECT_TRUE(systems.may_send(system_of(), wujiang));
  EXPECT_FALSE(systems.may_send(pinned, wujiang));
}

TEST_F(PublishedSystemsTest, ASystemOutlastsARestartAndADamagedFileIsReported) {
  PublishedSystems restarted{parts()}, damaged{parts()};
  restarted.load();
  EXPECT_TRUE(restarted.may_send(system_of(), wujiang));
  EXPECT_EQ(restarted.volumes(), systems.volumes());
  state.write("systems", state.read("systems").substr(0, 100));
  damaged.load();
  EXPECT_THAT(damaged.all(), IsEmpty());
  EXPECT_THAT(problems_of(damaged), ElementsAre(ReasonCode::system_damaged));
}

TEST_F(PublishedSystemsTest, BehindACentreOnlyNamedRegionsMayHaveItOnceThePolicyNamesSites) {
  EXPECT_TRUE(systems.may_send_behind_centre("cn/west"));
  rule.sites = {"*"};
  EXPECT_TRUE(systems.may_send_behind_centre("cn/west"));
  rule.sites = {"wujiang"};
  EXPECT_FALSE(systems.may_send_behind_centre("cn/west"));
  rule.regions = {"cn/west"};
  EXPECT_TRUE(systems.may_send_behind_centre("cn/west/gansu"));
  EXPECT_FALSE(systems.may_send_behind_centre("cn/north"));
}

}  // namespace
}  // namespace hansa
