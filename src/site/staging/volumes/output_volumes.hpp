// OutputVolumes: the volumes that runs make of their output folders, until the origin has stored them as data sets.
//
// A host packs the folder into a store of its own, copies it to its cache, and keeps it until the run's files are
// dropped. The origin fetches it into the store of the job's user. A run at home packs it there at once.
//
// Threading: any thread. Contract: docs/contributors/protocol/09-volumes.md.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "src/base/os/fair_workers.hpp"
#include "src/site/staging/volumes/volume_seams.hpp"
#include "src/site/staging/volumes/volume_stager.hpp"

namespace hansa::staging {

// Set in a request's number, together with volume_request_bit, when an origin asks a host for an output volume.
inline constexpr std::uint64_t output_request_bit = 1ull << 61;

struct MadeDatasets {
  std::vector<Volume> volumes;
  MissingResults missing;

  void add(const OutputDataset& output, Result<Volume> volume);
};

class OutputVolumes {
 public:
  using Pack = std::function<Result<ContentHash>(const std::string& path, const VolumeLimits& limits, ChunkSink& sink)>;

  OutputVolumes(const VolumeOptions& options, const VolumeSeams& seams, VolumeStore& users, VolumeCache& cache);

  // --- As a host. make() blocks.
  MadeDatasets make(const CollectOutputs& command, const Pack& pack, const std::atomic<bool>& cancelled);
  void keep(const RunKey& run, const Volume& volume);
  void keep_instead(const RunKey& run, const ContentHash& older, const ContentHash& newer);
  UserVolumes& store_of_guest(const RunKey& run) { return guests_.of(chunk_hash(seams_.directory.user_of(run))); }
  void release(const RunKey& run);
  // The store that holds the volume. Null unless the run made it here and `from` is the run's origin.
  const UserVolumes* holder_for(const SiteName& from, const VolumeGet& get);
  std::set<ContentHash> with_kept(std::set<ContentHash> needed);
  void collect_garbage() { guests_.collect_garbage(); }

  // --- As an origin (output_pull.cpp). bring() waits for an unreachable host. It always calls `done`, exactly once.
  void bring(const PullOutputs& command, std::function<void(MadeDatasets)> done);
  // Fetches one volume, and blocks until done. To abort it, set `cancelled` and then call give_up().
  Result<Volume> fetch(const RunKey& run, const SiteName& host, const ContentHash& volume, const JobRequest& request,
                       const std::atomic<bool>& cancelled);
  void give_up(const RunKey& run);
  std::shared_ptr<VolumeDownload> download_for(const SiteName& from, std::uint64_t request);
  void on_link(const SiteName& peer, bool up);
  void stop();

 private:
  struct Transfer {
    RunKey run;
    SiteName host;
    OutputDataset output;
    ContentHash volume;
    std::shared_ptr<VolumeDownload> download;
  };
  void copy_to_cache(const CollectOutputs& command, const Volume& volume, const std::atomic<bool>& cancelled);
  Result<Volume> pull_into_store(const Transfer& transfer, const JobRequest& request);
  Result<Volume> add_version(const Transfer& transfer, const JobRequest& request);

  VolumeOptions options_;  // a copy whose store_folder is that of guests_
  const VolumeSeams& seams_;
  VolumeStore& users_;
  VolumeCache& cache_;
  VolumeStore guests_;
  std::mutex mutex_;  // never held while a store is called
  std::map<RunKey, std::set<ContentHash>> kept_;
  std::map<std::uint64_t, Transfer> transfers_;  // by the number of their requests
  std::uint64_t last_number_ = volume_request_bit | output_request_bit;
  FairWorkers workers_{SharedResource::output_volumes};
};

}  // namespace hansa::staging
