// Results that only the user's command can write back. Until it does, the site merges their manifests for later runs.
#pragma once

#include <map>
#include <set>

#include "src/files/mounts/mount_layout.hpp"
#include "src/files/pack.hpp"
#include "src/files/unpack.hpp"

namespace hansa::staging {

// Combines the results of two successive runs of a job. Adding the same `later` a second time changes nothing.
Manifest results_of_both(const Manifest& earlier, const Manifest& later);

struct EarlierJob {
  const JobHome& home;
  const Manifest& sent;
  const Manifest& results;
};

// Builds a run's inputs: the files as submitted, plus the changes made by earlier jobs and by its own earlier runs.
class LaterInputs {
 public:
  LaterInputs(const JobHome& home, const Manifest& inputs, ChunkSource& source, ChunkSink& sink);

  // A file of which the user sent another version stays as it is. Refuses a conflict between two jobs.
  Status add_job(const EarlierJob& earlier);
  void add_own_runs(const Manifest& results);
  Manifest manifest() const;

 private:
  // The path among this job's inputs for the file `path` of another job's `root`. Empty if this job has no copy of it.
  std::string place_of(const FileRoot& root, const std::string& path) const;
  Manifest adopt(const Manifest& results, const FileRoot& root);
  void put(const std::string& place, const ManifestEntry* entry);
  // Applies one change of an earlier job. A null entry means that the file is absent. Returns false for a conflict.
  Result<bool> change(const std::string& place, const ManifestEntry* sent, const ManifestEntry* left);
  Result<bool> add_lines(ManifestEntry& file, const ManifestEntry& sent, const ManifestEntry& left);

  const std::vector<FileRoot> roots_;
  ChunkSource& source_;
  ChunkSink& sink_;
  std::map<std::string, ManifestEntry> entries_;
  std::vector<ContentHash> shared_chunks_;
  std::set<std::string> changed_;
};

}  // namespace hansa::staging
