// A site for one part of the engine: real stores and workers, the test's thread as the loop, and a peer in memory.
#pragma once

#include <gmock/gmock.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <set>

#include "protocol/wire/codec.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/results/recollect.hpp"
#include "src/site/staging/transfer/chunk_receiver.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {

struct NoAdapters : AdapterHost {
  void call(AdapterCall) override { ADD_FAILURE() << "the engine asks no adapter"; }
  const std::atomic<bool>& stopping() const override { return never; }
  std::atomic<bool> never = false;
};

class OnePart : public testing::Test, BulkSender, StagingDirectory, RunFolders, StagingHandler {
 protected:
  void TearDown() override {
    sync.stop();
    workers.stop();
  }

  // Is the loop until `is_done`; false when that takes too long.
  bool run_until(const std::function<bool()>& is_done) {
    const auto give_up_at = boot_now() + std::chrono::seconds(30);
    while (!is_done() && boot_now() < give_up_at) {
      workers.run_due(boot_now());
      const auto due = std::min({receiver.tick(boot_now()), workers.deadline(), give_up_at});
      std::unique_lock lock(mutex_);
      posted_.wait_for(lock, due - boot_now(), [this] { return !queue_.empty(); });
      const auto batch = std::exchange(queue_, {});
      lock.unlock();
      for (const auto& event : batch) event();
    }
    return is_done();
  }

  template <class Event>
  std::vector<Event> all() const {
    std::vector<Event> found;
    for (const auto& event : events) {
      if (const auto* wanted = std::get_if<Event>(&event)) found.push_back(*wanted);
    }
    return found;
  }
  // The first of its kind; no later call gets it again.
  template <class Event>
  Event next() {
    if (!run_until([this] { return !all<Event>().empty(); })) throw std::runtime_error("the event did not come");
    auto event = all<Event>().front();
    events.erase(std::ranges::find(events, StagingEvent(event)));
    return event;
  }

  // Gives the peer these files, by path, and returns their list.
  Manifest at_peer(const std::map<std::string, std::string>& files) {
    const test::TemporaryFolder folder;
    for (const auto& [path, bytes] : files) folder.write(path, bytes);
    return pack_all(folder.path(), {}, peer_chunks).value();
  }
  // Gives the peer the list itself, and returns its name.
  ContentHash listed_at_peer(const Manifest& files) {
    const auto encoded = encode(files);
    EXPECT_TRUE(peer_chunks.put(chunk_hash(encoded), encoded).ok());
    return chunk_hash(encoded);
  }
  static std::vector<std::string> paths_in(const Manifest& files) {
    std::vector<std::string> paths;
    paths.reserve(files.entries.size());
    for (const auto& entry : files.entries) paths.push_back(entry.path);
    return paths;
  }

  const SiteName peer{"taihu"};
  const RunKey run{{.store = {{7}}, .number = 42}, {1}};
  EncodedPayload payload{encode(JobPayload{.outputs = {"out"}})};
  MemoryChunks peer_chunks;
  std::set<ContentHash> peer_lost;
  std::vector<StagingEvent> events;
  std::vector<ChunkGet> asked;
  std::vector<BulkMessage> answered;
  ChunkListener* listener = nullptr;
  test::TemporaryFolder state;
  test::TemporaryFolder work;  // of the run

  StagingOptions options{.self = {"wujiang"},
                         .progress_every = Duration{0},
                         .checkpoint_every = std::chrono::milliseconds(1),
                         .disk_free_min = 0,
                         .retry_after = std::chrono::milliseconds(1)};
  std::unique_ptr<ChunkStore> chunks = ChunkStore::open(state.path("chunks"), {}).value();
  ChunkOwners owners{state.path("owners"), *chunks};
  std::unique_ptr<ManifestBook> bundles = ManifestBook::open(state.path("bundles"), *chunks, owners).value();
  std::unique_ptr<ManifestBook> outputs = ManifestBook::open(state.path("outputs"), *chunks, owners).value();
  HeldCheckpoints checkpoints{*bundles, *chunks, state.path(), 0};
  Uploads uploads{options, *chunks, owners, *bundles};
  Rights rights{*this, *bundles};
  DiskSync sync{*chunks, *outputs};
  Workers workers{1, [this](Workers::Event event) { post(std::move(event)); }};
  NoAdapters adapters;
  const Context context{{*chunks, *bundles, *outputs, rights, sync, checkpoints, owners, uploads},
                        options,
                        {*this, *this, *this, *this, adapters},
                        workers};
  Downloads downloads{{}};
  Recollector recollector{*this, *bundles, *chunks};
  ChunkReceiver receiver{context, downloads, [this](const TransferKey&) -> ChunkListener& { return *listener; }};

 private:
  void post(Workers::Event event) {
    const std::lock_guard lock(mutex_);
    queue_.push_back(std::move(event));
    posted_.notify_one();
  }

  void answer(const ChunkGet& get) {
    asked.push_back(get);
    const auto bytes = peer_chunks.read(get.hash);
    if (!bytes.ok() || peer_lost.contains(get.hash))
      return receiver.on_missing(peer, {get.request, get.hash, said("gone")});
    receiver.on_data(peer, {get.request, get.hash, seal_chunk(*bytes)});
  }

  bool send(const SiteName&, BulkMessage message) override {
    post([this, message = std::move(message)] {
      const auto* get = std::get_if<ChunkGet>(&message);
      get != nullptr ? answer(*get) : answered.push_back(message);
    });
    return true;
  }
  std::optional<EncodedPayload> payload_of(const JobId&) override { return payload; }
  bool is_host(const SiteName& site, const RunKey&) override { return site == peer; }
  bool is_origin(const SiteName& site, const RunKey&) override { return site == peer; }
  std::optional<ChunkOwner> owner_of(const JobId&) override { return ChunkOwner::user("mei"); }
  std::string user_of(const RunKey&) override { return "mei"; }
  RunLife life_of(const RunKey&) override { return RunLife::ended; }
  Result<std::string> folder_of(const RunKey&) override { return work.path(); }
  std::string stdout_file(const RunKey&) const override { return state.path("stdout"); }
  std::string stderr_file(const RunKey&) const override { return state.path("stderr"); }
  void on_event(StagingEvent event) override { events.push_back(std::move(event)); }

  std::mutex mutex_;
  std::condition_variable posted_;
  std::deque<Workers::Event> queue_;
};

}  // namespace hansa::staging
