// Results that only their user's command can merge. Until then a site merges their lists, for the runs that follow.
#pragma once

#include <map>
#include <set>

#include "src/files/mounts/mount_layout.hpp"
#include "src/files/pack.hpp"
#include "src/files/unpack.hpp"

namespace hansa::staging {

// What two runs of a job did, one after the other. The later one may be added twice.
Manifest results_of_both(const Manifest& earlier, const Manifest& later);

struct EarlierJob {
  const JobHome& home;
  const Manifest& sent;
  const Manifest& results;
};

// The inputs of a run, changed as others have changed theirs.
class LaterInputs {
 public:
  LaterInputs(const JobHome& home, const Manifest& inputs, ChunkSource& source, ChunkSink& sink);

  // A file of which the user sent another version stays as it is. Refuses a conflict between two jobs.
  Status add_job(const EarlierJob& earlier);
  void add_own_runs(const Manifest& results);
  Manifest manifest() const;

 private:
  // Empty when this job has no copy of that file.
  std::string place_of(const FileRoot& root, const std::string& path) const;
  Manifest adopt(const Manifest& results, const FileRoot& root);
  void put(const std::string& place, const ManifestEntry* entry);
  // A null entry stands for no file. False for a conflict.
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
