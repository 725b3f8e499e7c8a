#include "src/site/staging/store/holders.hpp"
#include "tests/contract/staging/two_sites.hpp"

namespace hansa::staging {
namespace {

class Checkpoint : public TwoSites {
 public:
  // A run that died in the midst of its work.
  OutputsCollected collect_with(const EncodedPayload& payload, const std::string& folder) {
    host.set_life(run, RunLife::ended);
    host.service->perform(CollectOutputs{run, payload, folder});
    const auto collected = host.next<OutputsCollected>();
    EXPECT_TRUE(collected);
    return collected.value_or(OutputsCollected{});
  }
  CheckpointHome bring(const EncodedPayload& payload, const ContentHash& outputs, const std::string& folder) {
    origin.service->perform(BringCheckpoint{run, host.self, outputs, folder, payload});
    const auto home = origin.next<CheckpointHome>();
    EXPECT_TRUE(home);
    return home.value_or(CheckpointHome{});
  }
  static std::vector<std::string> paths_of(const EncodedPayload& payload) {
    std::vector<std::string> paths;
    const auto decoded = decode<JobPayload>(*payload);
    EXPECT_TRUE(decoded.ok());
    if (!decoded.ok()) return paths;
    for (const auto& entry : decoded->inputs.entries) paths.push_back(entry.path);
    return paths;
  }
};

TEST_F(Checkpoint, TakesItsPlaceAmongTheInputsOfTheNextRunAndLiesThereWhenItStarts) {
  files.write("train.py", "import torch");
  files.write("ckpt/step", "0");
  const auto payload = origin.submit(job, files);
  write_in_run("work/train.py", "changed by the run");
  write_in_run("work/ckpt/step", "41");
  write_in_run("work/ckpt/deep/weights", noise(chunk_bytes_max + 5));
  write_in_run("stdout", "epoch 41\n");
  const auto collected = collect_with(payload, "ckpt");
  const auto home = bring(payload, collected.outputs, "ckpt");
  ASSERT_TRUE(home.payload);
  EXPECT_EQ(home.host, host.self);
  EXPECT_EQ(paths_of(*home.payload),
            (std::vector<std::string>{"train.py", "ckpt", "ckpt/deep", "ckpt/deep/weights", "ckpt/step"}));
  EXPECT_EQ(home.bundle_bytes, 12u + 2u + chunk_bytes_max + 5);

  const RunKey next{job, {2}};
  TestSite elsewhere(network, "kunshan");
  origin.set_host(elsewhere.self, next);
  origin.set_payload(job, *home.payload);
  elsewhere.service->perform(FetchInputs{next, origin.self, *home.payload});
  ASSERT_TRUE(elsewhere.next<InputsReady>());
  EXPECT_EQ(elsewhere.runs.read(file_name(next) + "/work/ckpt/step"), "41");
  EXPECT_EQ(elsewhere.runs.read(file_name(next) + "/work/ckpt/deep/weights"), noise(chunk_bytes_max + 5));
  EXPECT_EQ(elsewhere.runs.read(file_name(next) + "/work/train.py"), "import torch");
}

TEST_F(Checkpoint, OfFilesWithoutAByteIsAWholeOne) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/epoch1.done", "");
  const auto home = bring(payload, collect_with(payload, "ckpt").outputs, "ckpt");
  ASSERT_TRUE(home.payload);
  EXPECT_EQ(paths_of(*home.payload), (std::vector<std::string>{"ckpt", "ckpt/epoch1.done"}));
  EXPECT_EQ(home.bundle_bytes, 1u) << "0 would tell the next host that there is nothing to fetch";
}

TEST_F(Checkpoint, ThatWasNeverWrittenIsNone) {
  const auto payload = origin.submit(job, files);
  write_in_run("stdout", "epoch 0\n");
  const auto collected = collect_with(payload, "ckpt");
  EXPECT_TRUE(collected.missing.empty()) << "a run may die before it wrote any";
  EXPECT_FALSE(bring(payload, collected.outputs, "ckpt").payload);
}

TEST_F(Checkpoint, ThatLostAFileIsNone) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/step", "41");
  write_in_run("work/ckpt/weights", noise(chunk_bytes_max));
  const auto collected = collect_with(payload, "ckpt");
  const auto lost = chunk_hash(noise(chunk_bytes_max));
  network.set_fault([lost](const SiteName&, const SiteName&, BulkMessage& message) {
    if (auto* data = std::get_if<ChunkData>(&message); data && data->hash == lost)
      message = ChunkMissing{data->request, data->hash, said("gone")};
    return true;
  });
  EXPECT_FALSE(bring(payload, collected.outputs, "ckpt").payload);
}

TEST_F(Checkpoint, ThatIsNotWholeIsNotInPartAmongTheOutputs) {
  const auto payload = origin.submit(job, files, {"ckpt"});
  write_in_run("work/ckpt/step", "41");
  host.runs.link(file_name(run) + "/work/ckpt/cache", "/var/cache");
  write_in_run("stdout", "epoch 41\n");
  const auto collected = collect_with(payload, "ckpt");
  EXPECT_FALSE(collected.checkpoint.exists());
  const auto& missing = collected.missing.named;
  EXPECT_TRUE(std::any_of(missing.begin(), missing.end(), [](const auto& one) { return one.path == "ckpt/step"; }));
  EXPECT_FALSE(bring(payload, collected.outputs, "ckpt").payload) << "a released origin would go on from it";
  EXPECT_TRUE(pull(collected.outputs).missing.empty()) << "the streams still come";
}

TEST_F(Checkpoint, OfALocalRunNeedsNoNetwork) {
  const auto payload = origin.submit(job, files);
  origin.runs.write(file_name(run) + "/work/ckpt/step", "7");
  origin.service->perform(CollectOutputs{run, payload, "ckpt"});
  const auto collected = origin.next<OutputsCollected>();
  ASSERT_TRUE(collected);
  origin.service->perform(BringCheckpoint{run, origin.self, collected->outputs, "ckpt", payload});
  const auto home = origin.next<CheckpointHome>();
  ASSERT_TRUE(home && home->payload);
  EXPECT_EQ(network.sent<ChunkGet>(), 0u);
}

TEST_F(Checkpoint, SurvivesARestartOfItsHostOnTheWay) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/weights", noise(6 * chunk_bytes_max));
  const auto collected = collect_with(payload, "ckpt");
  host.stop();
  origin.service->perform(BringCheckpoint{run, host.self, collected.outputs, "ckpt", payload});
  host.start();
  const auto home = origin.next<CheckpointHome>();
  ASSERT_TRUE(home && home->payload);
  EXPECT_EQ(home->bundle_bytes, 6 * chunk_bytes_max);
}

// --- States that the host names, while the run goes on and when it is over

class RunningCheckpoint : public Checkpoint {
 public:
  CheckpointState next_state() {
    const auto made = host.next<CheckpointMade>();
    EXPECT_TRUE(made);
    return made ? made->state : CheckpointState{};
  }
  void ask_for(const EncodedPayload& payload, const CheckpointState& state, bool run_is_over = false) {
    origin.service->perform(BringCheckpoint{.run = run,
                                            .host = host.self,
                                            .outputs = {},
                                            .folder = "ckpt",
                                            .payload = payload,
                                            .state = state,
                                            .run_is_over = run_is_over});
  }
  CheckpointHome next_home() {
    const auto home = origin.next<CheckpointHome>();
    EXPECT_TRUE(home);
    return home.value_or(CheckpointHome{});
  }
  // The next run starts at a third site; what it finds.
  std::string next_run_finds(const EncodedPayload& payload, const std::string& name) {
    const auto decoded = decode<JobPayload>(*payload);
    EXPECT_TRUE(decoded.ok() && origin.service->keep_inputs(job, decoded->all_inputs()).ok());
    origin.set_payload(job, payload);
    const RunKey next{job, {2}};
    TestSite elsewhere(network, "kunshan");
    origin.set_host(elsewhere.self, next);
    elsewhere.service->perform(FetchInputs{next, origin.self, payload, "ckpt"});
    EXPECT_TRUE(elsewhere.next<InputsReady>());
    return elsewhere.runs.read(file_name(next) + "/work/" + name);
  }
};

TEST_F(RunningCheckpoint, IsAtTheOriginBeforeTheRunDies) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/weights", noise(3 * chunk_bytes_max));
  write_in_run("work/ckpt/step", "1");
  host.service->perform(WatchCheckpoint{run, "ckpt"});
  const auto state = next_state();
  ask_for(payload, state);
  const auto home = next_home();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_EQ(home.state, state);
  const auto source = decode<JobPayload>(**home.payload)->checkpoint.source;
  EXPECT_EQ(source.site, host.self);
  EXPECT_EQ(source.bytes, 3 * chunk_bytes_max + 1);

  write_in_run("work/ckpt/step", "22");
  network.forget_counts();
  const auto last = collect_with(payload, "ckpt").checkpoint;
  ask_for(payload, last, true);
  const auto rest = next_home();
  ASSERT_TRUE(rest.payload) << to_text(rest.problem);
  EXPECT_LE(network.sent<ChunkData>(), 2u) << "its list, and the file that changed";
  host.stop();
  EXPECT_EQ(next_run_finds(*rest.payload, "ckpt/step"), "22");
}

TEST_F(RunningCheckpoint, ThatIsNotWholeAtTheEndLeavesTheLastWholeOne) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/step", "1");
  host.service->perform(WatchCheckpoint{run, "ckpt"});
  const auto whole = next_state();
  host.runs.link(file_name(run) + "/work/ckpt/cache", "/var/cache");
  write_in_run("work/ckpt/step", "half of the sec");
  const auto last = collect_with(payload, "ckpt").checkpoint;
  EXPECT_EQ(last.list, whole.list);
  EXPECT_NE(last.problem.text().find("cache"), std::string::npos) << last.problem.text();
  ask_for(payload, last, true);
  const auto home = next_home();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_EQ(next_run_finds(*home.payload, "ckpt/step"), "1");
}

TEST_F(RunningCheckpoint, TakesThePlaceOfAnOlderOneOnItsWayWhenTheRunIsOver) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/old", noise(chunk_bytes_max));
  host.service->perform(WatchCheckpoint{run, "ckpt"});
  const auto older = next_state();
  const auto stuck = chunk_hash(noise(chunk_bytes_max));
  network.set_fault([stuck](const SiteName&, const SiteName&, BulkMessage& message) {
    const auto* data = std::get_if<ChunkData>(&message);
    return data == nullptr || data->hash != stuck;
  });
  ask_for(payload, older);
  std::filesystem::remove(host.runs.path(file_name(run) + "/work/ckpt/old"));
  write_in_run("work/ckpt/new", "2");
  ask_for(payload, collect_with(payload, "ckpt").checkpoint, true);
  const auto home = next_home();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_EQ(paths_of(*home.payload), (std::vector<std::string>{"ckpt", "ckpt/new"}));
}

TEST_F(RunningCheckpoint, DoesNotHoldUpTheResultsOfARunThatCompletes) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/weights", noise(chunk_bytes_max));
  write_in_run("stdout", "done\n");
  host.service->perform(WatchCheckpoint{run, "ckpt"});
  const auto state = next_state();
  network.set_fault([](const SiteName&, const SiteName&, BulkMessage& message) {
    return !std::holds_alternative<ChunkData>(message);
  });
  ask_for(payload, state);
  const auto collected = collect(payload);
  origin.service->perform(DropCheckpoint{run, payload});
  network.set_fault({});
  EXPECT_TRUE(pull(collected.outputs).missing.empty());
}

TEST_F(RunningCheckpoint, MayBeLargerThanTheChunkStoreAndThanOutputs) {
  host.limits.bytes_max = chunk_bytes_max;
  host.store_bytes_max = origin.store_bytes_max = 2 * chunk_bytes_max;
  host.restart();
  origin.restart();
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/weights", noise(6 * chunk_bytes_max));
  const auto last = collect_with(payload, "ckpt").checkpoint;
  EXPECT_EQ(last.problem.text(), "");
  ask_for(payload, last, true);
  const auto home = next_home();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_EQ(home.state.bytes, 6 * chunk_bytes_max);
}

TEST_F(RunningCheckpoint, OfMoreFilesThanAPayloadListsIsFetchedByItsList) {
  const auto payload = origin.submit(job, files);
  constexpr int count = 1'200;
  const std::string long_name(200, 'x');
  for (int i = 0; i < count; ++i) write_in_run("work/ckpt/" + long_name + std::to_string(i), std::to_string(i));
  ask_for(payload, collect_with(payload, "ckpt").checkpoint, true);
  const auto home = next_home();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_LT((**home.payload).size(), 4'096u);
  EXPECT_EQ(next_run_finds(*home.payload, "ckpt/" + long_name + "1199"), "1199");
}

TEST_F(RunningCheckpoint, ThatLostAFileIsNoneAndSaysSo) {
  const auto payload = origin.submit(job, files);
  write_in_run("work/ckpt/weights", noise(chunk_bytes_max));
  const auto last = collect_with(payload, "ckpt").checkpoint;
  const auto lost = chunk_hash(noise(chunk_bytes_max));
  network.set_fault([lost](const SiteName&, const SiteName&, BulkMessage& message) {
    if (auto* data = std::get_if<ChunkData>(&message); data && data->hash == lost)
      message = ChunkMissing{data->request, data->hash, said("gone")};
    return true;
  });
  ask_for(payload, last, true);
  const auto home = next_home();
  EXPECT_FALSE(home.payload);
  EXPECT_NE(to_text(home.problem), "");
}

}  // namespace
}  // namespace hansa::staging
