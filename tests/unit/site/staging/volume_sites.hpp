// An origin and a host with real folders, whose bulk lane is a function call.
#pragma once

#include <gtest/gtest.h>

#include <future>

#include "src/files/chunk.hpp"
#include "src/files/volumes/volume_pack.hpp"
#include "src/site/staging/volumes/volumes.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {

class VolumeSites : public ::testing::Test,
                    protected StagingDirectory,
                    protected StagingHandler,
                    protected BulkSender,
                    protected ChunkSink {
 protected:
  static constexpr std::size_t mebibyte = 1u << 20;
  using Staging = std::future<std::optional<InputsFailed>>;

  VolumeSites() : origin_(make_site(origin_options_)), host_(make_site(host_options_)) {}
  ~VolumeSites() override {
    origin_->stop();
    host_->stop();
    remove_volume_tree(folder_.path());
  }

  std::unique_ptr<Volumes> make_site(const VolumeOptions& options) {
    return std::make_unique<Volumes>(options, VolumeSeams{*this, *this, *this, [this](auto&) { return needed_; },
                                                          [this](auto&, auto&, auto&) { return is_named_.load(); },
                                                          [](auto&, auto&) { return success(); }});
  }
  void restart() {
    origin_->stop();
    host_ = make_site(host_options_);
    origin_ = make_site(origin_options_);
  }

  UserVolumes& ana() { return origin_->store().of(chunk_hash("ana")); }
  Status put(const ContentHash& hash, std::string_view bytes) override {
    packed_bytes_ += bytes.size();
    return ana().put(hash, seal_chunk(bytes));
  }
  Result<Volume> upload(const std::string& name, VolumeKind kind = VolumeKind::dataset) {
    const auto hash = pack_volume({kind, folder_.path(name)}, {}, *this, known_);
    auto volume = hash ? ana().commit(*hash) : hash.error();
    if (volume) volume->kind = kind;
    return volume;
  }
  Volume upload_noise(std::uint64_t seed) {
    folder_.write(std::to_string(seed) + "/data", noise(mebibyte, seed));
    return *upload(std::to_string(seed));
  }
  // As a sender could write it.
  Volume upload_list(const VolumePart& part, VolumeKind kind) {
    const auto list = encode_part(part);
    const auto index = encode_index({.files = part.entries.size(), .parts = {chunk_hash(list)}});
    EXPECT_TRUE(put(chunk_hash(list), list) && put(chunk_hash(index), index) && ana().commit(chunk_hash(index)));
    return {.kind = kind, .hash = chunk_hash(index), .files = part.entries.size()};
  }

  Staging begin_staging(const Volume& volume, std::uint64_t job, const std::string& owner = "") {
    const auto ended = std::make_shared<std::promise<std::optional<InputsFailed>>>();
    auto end = ended->get_future();
    host_->stage({.run = {.job = {.number = job}}, .origin = {"origin"}, .volumes = {volume}, .owner = owner},
                 [ended](auto failure) { ended->set_value(std::move(failure)); });
    return end;
  }
  ReasonId stage(const Volume& volume, std::uint64_t job = 1) {
    return begin_staging(volume, job).get().value_or(InputsFailed{}).why.code;
  }
  // Relative to the test's folder; empty when it is not cached.
  std::string cached(const Volume& volume, const char* origin = "origin") {
    const auto path = host_->cache().folder_of({origin}, volume);
    return path.empty() ? path : path.substr(folder_.path().size() + 1);
  }
  std::uint64_t lacking(const Volume& volume, const char* origin = "origin") {
    return host_->cache().estimate({origin}, {volume})->missing_bytes;
  }
  void connect() {
    is_connected_ = true;
    host_->on_link({"origin"}, true);
  }

  bool send(const SiteName& to, BulkMessage message) override {
    if (!is_connected_) return false;
    if (auto* data = std::get_if<ChunkData>(&message)) {
      sent_bytes_ += data->zstd.size();
      if (damages_-- > 0) data->zstd.pop_back();
    }
    return to.value == "host" ? host_->take({"origin"}, message) : origin_->take({"host"}, message);
  }
  RunLife life_of(const RunKey& run) override {
    return run.job.number > ended_up_to_ ? RunLife::alive : RunLife::ended;
  }
  bool is_host(const SiteName&, const RunKey& run) override { return life_of(run) == RunLife::alive; }
  bool is_origin(const SiteName&, const RunKey&) override { return true; }
  std::optional<EncodedPayload> payload_of(const JobId&) override { return {}; }
  std::optional<ChunkOwner> owner_of(const JobId&) override { return {}; }
  std::string user_of(const RunKey&) override { return "ana"; }
  void on_event(StagingEvent) override { ++progress_events_; }

  test::TemporaryFolder folder_{"/var/tmp"};  // /tmp may be a tmpfs, on which no file is remembered
  KnownChunks known_;
  std::set<ContentHash> needed_;
  std::uint64_t packed_bytes_ = 0;
  std::atomic<std::uint64_t> sent_bytes_ = 0, ended_up_to_ = 0;
  std::atomic<int> damages_ = 0, progress_events_ = 0;
  std::atomic<bool> is_connected_ = true, is_named_ = true;
  VolumeOptions origin_options_{{"origin"}, "boot", folder_.path("origin/volumes"), folder_.path("origin/cache")};
  VolumeOptions host_options_{{"host"}, "boot", folder_.path("host/volumes"), folder_.path("host/cache")};
  std::unique_ptr<Volumes> origin_;
  std::unique_ptr<Volumes> host_;
};

}  // namespace hansa::staging
