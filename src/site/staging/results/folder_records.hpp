// The records that a site keeps for the write-back. They lie in the state folder, so that none is in a user's folder.
//
// Threading: any thread, one at a time for each job.
#pragma once

#include <string>
#include <vector>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

// --- At the host: state/layouts/RUN says which file each input became (folder_changes.hpp).

Status keep_layout(const StagingOptions& options, const RunKey& run, const std::string& folder, const Manifest& inputs);
std::string layout_of(const StagingOptions& options, const RunKey& run);
void drop_layout(const StagingOptions& options, const RunKey& run);

// --- At the origin: state/merges/JOB has the notes of a write-back and then its result, so that it can be resumed.

class MergeJournal {
 public:
  MergeJournal(const StagingOptions& options, const RunKey& run);

  const std::vector<std::string>& notes() const { return notes_; }
  bool is_interrupted() const { return !notes_.empty() && !result_; }
  const std::optional<WrittenBack>& result() const { return result_; }
  // The note is on disk when this returns.
  Status add(const std::string& note);
  // Records the result, so that a repeated write-back can skip its work. It is not synced.
  void finish(const WrittenBack& result);

 private:
  Status append(const std::string& record, bool is_synced);

  std::string path_;
  std::string head_;             // names the run
  std::size_t whole_bytes_ = 0;  // the valid length; later bytes are torn, or of an earlier run
  std::vector<std::string> notes_;
  std::optional<WrittenBack> result_;
};

void drop_merge_journal(const StagingOptions& options, const JobId& job);

// Removes the layouts and journals of all other jobs and runs.
void keep_only_records_of(const StagingOptions& options, const std::vector<JobId>& jobs,
                          const std::vector<RunKey>& runs);

// Serialises a result as strings without NUL, for the journal and for the folder helper's messages.
std::vector<std::string> pack_written(const WrittenBack& written);
WrittenBack unpack_written(const std::vector<std::string>& records);

}  // namespace hansa::staging
