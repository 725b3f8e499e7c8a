// A site with a real StagingService over a FaultDisk, and what a daemon's journal would keep for it. When the disk
// dies, the site is dead: what happens then is not on record, and restart() begins anew from what is.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "src/site/staging/service.hpp"
#include "tests/contract/staging/two_sites.hpp"
#include "tests/support/fault_disk.hpp"

namespace hansa::staging {

class MortalSite final : public BulkSender, public StagingDirectory, public RunFolders, public StagingHandler {
 public:
  MortalSite(Network& network, const std::string& name, std::uint64_t seed)
      : self{name}, disk(seed), network_(network) {}
  ~MortalSite() override { stop(); }

  // False when its disk failed as it started.
  bool start() {
    StagingOptions options{.self = self, .state_folder = "state", .input_limits = {}, .output_limits = {}};
    options.downloads = {.answer_within_first = std::chrono::milliseconds(50),
                         .answer_within_min = std::chrono::milliseconds(20),
                         .answer_within_max = std::chrono::milliseconds(200),
                         .back_off_min = std::chrono::milliseconds(1),
                         .back_off_max = std::chrono::milliseconds(10)};
    options.retry_after = std::chrono::milliseconds(1);
    auto opened = StagingService::open(options, {.directory = *this,
                                                 .sender = *this,
                                                 .folders = *this,
                                                 .handler = *this,
                                                 .adapters = actors_.emplace(),
                                                 .disk = disk});
    if (!opened.ok()) return false;
    service = std::move(opened).value();
    network_.join(self, service.get());
    return true;
  }
  void stop() {
    network_.leave(self);
    actors_.reset();
    service.reset();
  }

  bool send(const SiteName& to, BulkMessage message) override { return network_.send(self, to, std::move(message)); }
  std::optional<EncodedPayload> payload_of(const JobId&) override { return std::nullopt; }
  bool is_host(const SiteName&, const RunKey&) override { return true; }
  bool is_origin(const SiteName&, const RunKey&) override { return true; }
  std::optional<ChunkOwner> owner_of(const JobId&) override { return ChunkOwner::user("mei"); }
  std::string user_of(const RunKey&) override { return "mei"; }
  RunLife life_of(const RunKey&) override { return RunLife::ended; }
  Result<std::string> folder_of(const RunKey& run) override {
    runs.folder(file_name(run) + "/work");
    return runs.path(file_name(run) + "/work");
  }
  std::string stdout_file(const RunKey& run) const override { return runs.path(file_name(run) + "/stdout"); }
  std::string stderr_file(const RunKey& run) const override { return runs.path(file_name(run) + "/stderr"); }
  void on_event(StagingEvent event) override {
    const std::lock_guard lock(mutex_);
    if (disk.is_dead()) return;
    if (const auto* one = std::get_if<OutputsCollected>(&event)) collected_[one->run] = *one;
    if (const auto* one = std::get_if<OutputsHome>(&event)) home_[one->run] = *one;
    if (const auto* one = std::get_if<InputsReady>(&event)) inputs_[one->run] = "";
    if (const auto* one = std::get_if<InputsFailed>(&event)) inputs_[one->run] = to_text(one->why);
    happened_.notify_all();
  }
  // Returns at the next event, or after a moment, as a death is none.
  void await_event() {
    std::unique_lock lock(mutex_);
    happened_.wait_for(lock, std::chrono::milliseconds(2));
  }

  // What `call` gives to the function that it is handed; nothing when the site dies before it answers.
  template <class Answer, class Call>
  std::optional<Answer> ask(Call call) {
    const auto answered = std::make_shared<std::promise<Answer>>();
    auto answer = answered->get_future();
    call([answered](Answer given) { answered->set_value(std::move(given)); });
    while (answer.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
      if (disk.is_dead()) return std::nullopt;
    }
    return answer.get();
  }

  // What is on record.
  std::optional<OutputsCollected> collected(const RunKey& run) { return find(collected_, run); }
  std::optional<OutputsHome> home(const RunKey& run) { return find(home_, run); }
  std::optional<std::string> inputs(const RunKey& run) { return find(inputs_, run); }  // what is wrong with them

  const SiteName self;
  FaultDisk disk;
  test::TemporaryFolder runs;
  std::unique_ptr<StagingService> service;

 private:
  template <class Event>
  std::optional<Event> find(const std::map<RunKey, Event>& events, const RunKey& run) {
    const std::lock_guard lock(mutex_);
    const auto found = events.find(run);
    return found == events.end() ? std::nullopt : std::optional(found->second);
  }

  Network& network_;
  std::optional<ActorRuntime> actors_;
  std::mutex mutex_;
  std::condition_variable happened_;
  std::map<RunKey, OutputsCollected> collected_;
  std::map<RunKey, OutputsHome> home_;
  std::map<RunKey, std::string> inputs_;
};

}  // namespace hansa::staging
