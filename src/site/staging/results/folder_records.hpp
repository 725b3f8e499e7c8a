// What a site keeps on its own disk for the write-back of submission folders, so that none of it lies in a user's.
//
// Threading: any thread, one at a time for each job.
#pragma once

#include <string>
#include <vector>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

// --- At the host: state/layouts/RUN says which file each input became (folder_changes.hpp).

Status keep_layout(const StagingOptions& options, const RunKey& run, const std::string& folder, const Manifest& inputs);
// Empty when there is none.
std::string layout_of(const StagingOptions& options, const RunKey& run);
void drop_layout(const StagingOptions& options, const RunKey& run);

// --- At the origin: state/merges/JOB has the notes of a write-back, and at last its result.

class MergeJournal {
 public:
  MergeJournal(const StagingOptions& options, const RunKey& run);

  const std::vector<std::string>& notes() const { return notes_; }
  bool is_interrupted() const { return !notes_.empty() && !result_; }
  const std::optional<WrittenBack>& result() const { return result_; }
  // On the disk when it returns.
  Status add(const std::string& note);
  // Spares the next attempt its work, if there is one.
  void finish(const WrittenBack& result);

 private:
  Status append(const std::string& record, bool is_synced);

  std::string path_;
  std::string head_;             // names the run
  std::size_t whole_bytes_ = 0;  // what follows is of an earlier run, or was cut short
  std::vector<std::string> notes_;
  std::optional<WrittenBack> result_;
};

void drop_merge_journal(const StagingOptions& options, const JobId& job);

// Removes the layouts and journals of all others.
void keep_only_records_of(const StagingOptions& options, const std::vector<JobId>& jobs,
                          const std::vector<RunKey>& runs);

// Strings without NUL, for journals and for the process that writes.
std::vector<std::string> pack_written(const WrittenBack& written);
WrittenBack unpack_written(const std::vector<std::string>& records);

}  // namespace hansa::staging
