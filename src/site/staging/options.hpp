// What an operator may set about staging, and what staging is given to work with.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "hansa/ports/staging.hpp"
#include "hansa/types/ids.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/unpack.hpp"
#include "src/site/staging/run_files/log_reader.hpp"
#include "src/site/staging/run_files/run_files.hpp"
#include "src/site/staging/seams.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "src/site/staging/store/disk.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::staging {

struct StagingOptions {
  SiteName self;
  std::string state_folder;  // holds chunks/, owners/, bundles/ and outputs/; on a disk that keeps what is synced
  BundleLimits input_limits;
  BundleLimits output_limits;
  std::optional<Owner> owner;      // whom laid-out inputs are given to: the user that jobs run as
  bool takes_layers = false;       // as in BackendAbilities
  bool joins_only_tables = false;  // as in WriteBack
  ChunkStoreOptions chunks;
  DownloadOptions downloads;
  PeerRequestOptions peer_requests;
  LogOptions logs;                                    // `self` is filled in
  RunFilesOptions run_files;                          // likewise
  int chunk_workers = 4;                              // storing and serving single chunks
  std::size_t serving_per_peer_max = 64;              // more is not answered; they ask again
  std::uint64_t uploads_max = 32;                     // whole chunks of one user in memory, or as many bytes
  std::uint64_t upload_share_percent = 50;            // of the disk (inputs/uploads.hpp); 100: no share, no reserve
  Duration progress_every = std::chrono::seconds(1);  // InputsProgress of one run
  Duration garbage_every = std::chrono::minutes(1);
  Duration deleted_kept_for = std::chrono::hours(24 * 7);  // files that jobs deleted in submission folders
  Duration checkpoint_every = std::chrono::seconds(30);    // how often a run's folder is looked at; 0: never
  std::uint64_t disk_free_min = 1ull << 30;                // what checkpoints and uploads leave free on the disk
  Duration retry_after = std::chrono::seconds(5);          // a full disk, a failed sync
  // Asked before `bytes` are refused for lack of disk space. It may wait some seconds.
  std::function<void(std::uint64_t bytes)> make_room = [](std::uint64_t) {};
};

// All outlive the service.
struct StagingSeams {
  StagingDirectory& directory;
  BulkSender& sender;
  RunFolders& folders;
  StagingHandler& handler;
  AdapterHost& adapters;  // stopped before the service ends
  Disk& disk = local_disk();
  UserFolders* users = nullptr;   // null: no job has a submission folder
  RunCalls* calls = nullptr;      // null: runs can't call their origin
  RunVolumes* volumes = nullptr;  // null: no job has volumes
};

}  // namespace hansa::staging
