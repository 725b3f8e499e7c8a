// The stores and services that all parts of the staging engine share. They outlive those parts.
#pragma once

#include "src/site/staging/checkpoints/held_checkpoints.hpp"
#include "src/site/staging/inputs/uploads.hpp"
#include "src/site/staging/options.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "src/site/staging/store/disk_sync.hpp"
#include "src/site/staging/store/manifest_book.hpp"
#include "src/site/staging/transfer/rights.hpp"
#include "src/site/staging/workers.hpp"

namespace hansa::staging {

// What the site keeps, and who may read it. Each may be used from any thread.
struct Stores {
  ChunkStore& chunks;
  ManifestBook& bundles;  // manifests that keep chunks for runs and jobs (holders.hpp)
  ManifestBook& outputs;  // manifests of the results that came home, by job
  Rights& rights;
  DiskSync& sync;
  HeldCheckpoints& checkpoints;
  ChunkOwners& owners;
  const Uploads& uploads;
};

struct Context : Stores {
  const StagingOptions& options;
  StagingSeams seams;
  Workers& workers;

  // Returns, sorted, those of `hashes` that `site` has to send.
  std::vector<ContentHash> missing_for(const SiteName& site, const std::vector<ContentHash>& hashes) const {
    return site == options.self ? chunks.missing(hashes) : owners.missing(ChunkOwner::site(site), hashes);
  }
  // Counts the results against their organisation's share of the store, until the manifest named `holder` is dropped.
  void count_results(const std::string& holder, const RunKey& run, const Manifest& results) const {
    if (const auto party = seams.directory.organisation_of_run(run))
      owners.held().count(holder, *party, chunks_of(results));
  }
  void count_checkpoint(const std::string& holder, const RunKey& run, const Manifest& state) const {
    if (const auto party = seams.directory.organisation_of_run(run))
      owners.held().count(holder, party->for_checkpoints(), chunks_of(state));
  }
  // An organisation must leave as much disk free as all its checkpoints take, so that it can't fill the disk alone.
  Status make_room_for_checkpoint(const std::string& holder, const RunKey& run, std::uint64_t bytes,
                                  std::uint64_t missing) const {
    if (const auto party = seams.directory.organisation_of_run(run); party && missing > 0)
      missing += missing + owners.held().use_of(party->for_checkpoints()).stored;
    return checkpoints.make_room(holder, bytes, missing);
  }
  FairWorkers::Queue file_workers(const RunKey& run) const {
    return workers.files_of(seams.directory.holder_of_run(run));
  }
};

}  // namespace hansa::staging
