#include "tests/contract/staging/fault_story.hpp"

#include <random>

#include "src/files/paths.hpp"
#include "tests/contract/staging/mortal_site.hpp"

namespace hansa::staging {
namespace {

using Files = std::map<std::string, std::string>;

struct Run {
  RunKey key;
  Files files;              // what it left
  bool is_dropped = false;  // at the host, after its results came home
};

class Story {
 public:
  explicit Story(std::uint64_t seed)
      : random_(seed), host_(network_, "taihu", seed), origin_(network_, "wujiang", ~seed) {
    for (std::uint64_t i = 1; i <= 1 + pick(3); ++i) add_run(i);
    for (std::uint64_t i = 0; i < 1 + pick(4); ++i) uploads_["in/" + std::to_string(i)] = some_bytes();
    network_.set_fault([this](auto&, auto&, BulkMessage& message) { return travels(message); });
  }

  StoryEnd play() {
    host_.start();
    origin_.start();
    host_.disk.set_faults({.write = 20, .full = 50, .sync = 50, .damage = 30, .calls = 600});
    origin_.disk.set_faults({.write = 20, .full = 50, .sync = 100, .calls = 600});
    next_death(host_);
    next_death(origin_);
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (!go_on()) {
      if (std::chrono::steady_clock::now() > deadline) return {.failure = "the results are neither home nor given up"};
      origin_.await_event();
    }
    origin_.disk.set_faults({});
    revive(origin_, true);
    return check();
  }

 private:
  std::uint64_t pick(std::uint64_t choices) { return random_() % choices; }
  // A few contents come again and again, so that runs share chunks.
  std::string some_bytes() { return noise(700 * (1 + pick(3)), pick(4)); }

  void add_run(std::uint64_t number) {
    Run run{.key = {{.store = {{7}}, .number = number}, {1}}, .files = {}};
    run.files[std::string(stdout_entry)] = "output of run " + std::to_string(number);
    host_.runs.write(file_name(run.key) + "/stdout", run.files.begin()->second);
    const auto files = pick(5) == 0 ? 70 : 1 + pick(6);  // so many share a chunk
    for (std::uint64_t i = 0; i < files; ++i) {
      const auto path = "out/" + std::to_string(i);
      run.files[path] = some_bytes();
      host_.runs.write(file_name(run.key) + "/work/" + path, run.files[path]);
    }
    runs_.push_back(std::move(run));
  }

  bool travels(BulkMessage& message) {
    const auto fate = fates_() % 100;
    auto* data = std::get_if<ChunkData>(&message);
    if (fate < 5 && data != nullptr && !data->zstd.empty()) data->zstd.back() ^= 1;
    return fate < 90;
  }

  void next_death(MortalSite& site) {
    if (deaths_left_ == 0) return;
    --deaths_left_;
    site.disk.die_after(1 + pick(150));
  }

  // A host that lost its power may have lost what its jobs wrote, too.
  void revive(MortalSite& site, bool lose_power) {
    site.stop();
    if (lose_power && &site == &host_) tear_run_files();
    site.disk.restart(lose_power);
    while (!site.start()) site.disk.restart(false);
    std::vector<JobId> jobs;
    std::vector<RunKey> keys;
    for (auto& run : runs_) {
      jobs.push_back(run.key.job);
      if (&site == &host_ && !run.is_dropped) keys.push_back(run.key);
    }
    if (is_submitted_) jobs.push_back(client_.job);
    site.service->keep_only(jobs, keys);
    commanded_[site.self].clear();
  }

  void tear_run_files() {
    for (const auto& run : runs_) {
      if (!host_.collected(run.key) || pick(4) > 0) continue;
      host_.runs.write(file_name(run.key) + "/stdout", "");
      std::filesystem::remove_all(host_.runs.path(file_name(run.key) + "/work/out"));
    }
  }

  // Whether everything is over.
  bool go_on() {
    for (auto* site : {&host_, &origin_}) {
      if (!site->disk.is_dead()) continue;
      revive(*site, pick(2) == 0);
      next_death(*site);
    }
    if (!is_submitted_) is_submitted_ = submit();
    bool is_over = is_submitted_;
    for (auto& run : runs_) is_over = go_on(run) && is_over;
    return is_over;
  }

  bool go_on(Run& run) {
    const auto collected = host_.collected(run.key);
    if (!collected) {
      const EncodedPayload payload(encode(JobPayload{.outputs = {"out/*"}}));
      command(host_, run.key, CollectOutputs{.run = run.key, .payload = payload, .checkpoint = ""});
    } else if (!origin_.home(run.key)) {
      command(origin_, run.key, PullOutputs{run.key, host_.self, collected->outputs});
    } else if (!run.is_dropped) {
      host_.service->perform(DropRunFiles{run.key});
      std::filesystem::remove_all(host_.runs.path(file_name(run.key)));
      run.is_dropped = true;
    }
    return run.is_dropped;
  }

  // Once in a site's life, as a daemon does.
  void command(MortalSite& site, const RunKey& run, const StagingCommand& command) {
    if (commanded_[site.self].insert({run, command.index()}).second) site.service->perform(command);
  }

  // As `hansa submit`: asks what is missing, sends that, submits. False when it has to begin anew.
  bool submit() {
    Manifest manifest;
    std::map<ContentHash, std::string> chunks;
    std::vector<ContentHash> hashes;
    for (const auto& [path, bytes] : uploads_) {
      hashes.push_back(chunk_hash(bytes));
      chunks[hashes.back()] = bytes;
      manifest.entries.push_back({.path = path, .size_bytes = bytes.size(), .chunks = {hashes.back()}});
    }
    auto& site = *origin_.service;
    const Uploader mei{ChunkOwner::user("mei")};
    const auto missing = origin_.ask<Result<std::vector<ContentHash>>>(
        [&](const auto& answer) { site.missing_chunks(mei, hashes, answer); });
    if (!missing || !missing->ok()) return false;
    for (const auto& hash : **missing) {
      const auto stored =
          origin_.ask<Status>([&](const auto& answer) { site.put_chunk(mei, hash, seal_chunk(chunks[hash]), answer); });
      if (!stored || !stored->ok()) return false;
    }
    client_.payload = EncodedPayload(encode(JobPayload{.inputs = manifest}));
    return site.check_inputs(mei, manifest).ok() && site.keep_inputs(client_.job, manifest).ok() &&
           !origin_.disk.is_dead();
  }

  StoryEnd check() {
    StoryEnd end;
    for (const auto& run : runs_) {
      const bool is_told = !host_.collected(run.key)->missing.empty() || !origin_.home(run.key)->missing.empty();
      const auto home = files_at_home(run.key.job);
      for (const auto& [path, bytes] : run.files) {
        ++end.results;
        const auto found = home.find(path);
        const bool is_home = found != home.end() && found->second == bytes;
        if (is_home) ++end.home;
        const auto name = path + " of run " + std::to_string(run.key.job.number);
        if (!is_home && found != home.end()) end.failure += name + " is at home and can't be read; ";
        if (found == home.end() && !is_told) end.failure += name + " is missing and nobody was told; ";
      }
    }
    end.failure += problem_of_uploads();
    return end;
  }

  Files files_at_home(const JobId& job) {
    Files files;
    const auto manifest =
        origin_.ask<Result<Manifest>>([&](const auto& answer) { origin_.service->output_manifest(job, answer); });
    if (!manifest->ok()) return files;
    for (const auto& entry : (*manifest)->entries) {
      auto& bytes = files[entry.path];
      for (const auto& hash : entry.chunks) {
        const auto frame = origin_.ask<Result<std::string>>(
            [&](const auto& answer) { origin_.service->get_output_chunk(job, hash, answer); });
        bytes += frame->ok() ? *open_chunk(hash, **frame) : "(unreadable)";
      }
    }
    return files;
  }

  // What the site took with a job can be laid out.
  std::string problem_of_uploads() {
    const RunKey run{client_.job, {1}};
    origin_.service->perform(FetchInputs{run, origin_.self, client_.payload});
    while (!origin_.inputs(run)) origin_.await_event();
    const auto problem = *origin_.inputs(run);
    if (!problem.empty()) return "an uploaded file is gone: " + problem;
    for (const auto& [path, bytes] : uploads_) {
      if (origin_.runs.read(file_name(run) + "/work/" + path) != bytes) return path + " is not what was uploaded";
    }
    return "";
  }

  struct Submission {
    JobId job{.store = {{7}}, .number = 99};
    EncodedPayload payload;
  };

  std::mt19937_64 random_;
  std::mt19937_64 fates_{random_()};  // of messages
  Network network_;
  MortalSite host_, origin_;
  std::vector<Run> runs_;
  Files uploads_;
  Submission client_;
  bool is_submitted_ = false;
  std::map<SiteName, std::set<std::pair<RunKey, std::size_t>>> commanded_;
  int deaths_left_ = 6;
};

}  // namespace

StoryEnd play_fault_story(std::uint64_t seed) {
  return Story(seed).play();
}

}  // namespace hansa::staging
