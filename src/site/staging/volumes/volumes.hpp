// Volumes: the daemon's entry point for volumes. As an origin it stores and serves them; as a host it stages them.
//
// Threading: any thread. Contract: docs/contributors/protocol/09-volumes.md.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <utility>

#include "src/base/os/event_loop.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/volumes/output_volumes.hpp"
#include "src/site/staging/volumes/volume_stager.hpp"
#include "src/site/staging/workspaces/workspace_host.hpp"
#include "src/site/staging/workspaces/workspace_saves.hpp"

namespace hansa::staging {

class Volumes final : public RunVolumes {
 public:
  Volumes(VolumeOptions options, VolumeSeams seams);
  ~Volumes() override { stop(); }

  const VolumeOptions& options() const { return options_; }
  VolumeStore& store() { return store_; }
  VolumeCache& cache() override { return cache_; }
  // Runs VolumeCache::yield_disk() on another thread, for callers that could deadlock with a cache filler.
  void shrink_cache_soon(std::uint64_t bytes) {
    timer_.offer([this, bytes] { cache_.yield_disk(bytes); });
  }
  // Asks a site to fetch the volume, and waits up to five seconds for a report of its progress.
  Result<VolumeState> offer(const SiteName& site, const VolumeOffer& message);

  void stage(const FetchInputs& command, Done done) override;
  void give_up(const RunKey& run) override {
    stager_.give_up(run);
    guest_workspaces_.forget(run);
  }
  WorkspaceSaves& workspaces() override { return workspaces_; }
  OutputVolumes& outputs() override { return outputs_; }
  void pin(const RunKey& run, const std::vector<Volume>& volumes) override { cache_.pin(run, volumes); }
  std::vector<StagedVolume> staged(const SiteName& origin, const std::vector<Volume>& volumes) override;
  Result<Volume> add(const ChunkOwner& user, const Pack& pack) override;
  bool take(const SiteName& from, BulkMessage& message) override;
  void on_link(const SiteName& peer, bool up) override {
    stager_.on_link(peer, up);
    outputs_.on_link(peer, up);
  }
  void stop() override;

 private:
  using SiteVolume = std::pair<SiteName, ContentHash>;
  // A site's permission to read a volume. It expires `lasts` after the site's last read.
  struct Grant {
    Instant used;
    Duration lasts = std::chrono::minutes(10);
    const UserVolumes* holder = nullptr;
    VolumeState state{};  // its last answer to an offer
    std::uint64_t answers = 0;
    std::string offered_by{};  // the user who last asked for a copy
  };
  struct Copy {
    VolumeState state;
    Share share;
  };
  ShareHolder holder_of_request(const SiteName& from, const VolumeGet& get);
  ShareHolder holder_of_offer(const SiteName& from, const VolumeOffer& offer) const;
  std::string user_who_offered(const SiteName& to, const ContentHash& volume);
  Result<const UserVolumes*> holder_for(const SiteName& from, const VolumeGet& get);
  bool hosts_run_with_volume(const SiteName& site, const VolumeGet& get) const;
  Result<StoredChunk> read_for(const SiteName& from, const VolumeGet& get, const UserVolumes& holder);
  void serve(const SiteName& from, const VolumeGet& get);
  void hear(const SiteName& from, const VolumeState& state);
  VolumeState answer_offer(const SiteName& from, const VolumeOffer& message);
  Status begin_copy(const SiteName& from, const VolumeOffer& message);
  Instant tidy(Instant now);
  Instant save_workspaces(Instant now);

  VolumeOptions options_;
  const VolumeSeams seams_;
  VolumeStore store_;
  VolumeCache cache_;
  VolumeStager stager_;
  OutputVolumes outputs_{options_, seams_, store_, cache_};
  WorkspaceHost guest_workspaces_{options_, seams_, outputs_};
  WorkspaceSaves workspaces_{options_, seams_, store_, outputs_};
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<SiteVolume, Grant> grants_;  // as an origin
  std::map<SiteVolume, Copy> copies_;   // as a host: under way, or failed and not yet reported
  bool is_stopping_ = false;
  Shares copy_shares_{rule_of(SharedResource::dataset_copies).limits};
  FairWorkers servers_{SharedResource::served_chunks};
  static constexpr auto tidy_every = std::chrono::minutes(1);
  Instant tidy_due_ = boot_now() + tidy_every;
  Instant saves_due_ = boot_now() + options_.workspace_save;
  EventLoop timer_;  // declared last, because its thread uses the members above
};

}  // namespace hansa::staging
