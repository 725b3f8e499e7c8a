// The journal of a restored site, made from a copy of an older one.
//
// Problem: a copy is from the past. Jobs that are pending in it may have run since, and the original may still be in
// use: two daemons with one store would give out the same epochs for different runs. Idea: a copy that is used gets a
// store of its own. Its jobs keep their numbers, and each waits until it is known that it did not run since
// (RestoredJobs). Its records of runs are dropped: the backend knows which of them still go on (host_spared.cpp).
//
// Invariant: the result holds no run, and no job that is placed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/ports/store.hpp"

namespace hansa {

// Whether the backup also has the jobs' input files and results.
enum class JobFiles : std::uint8_t { kept, lost, inputs_only };

StoredState as_restored(StoredState copy, const StoreId& fresh, JobFiles files);

// A job of the copy that may have run since.
struct RestoredJob {
  JobId id;
  Epoch over;  // runs up to this one had ended, or never started, when the copy was made
  bool lacks_inputs = false;

  bool operator==(const RestoredJob&) const = default;
};
PutDocument document_of(const RestoredJob& job);
PutDocument no_document_of(const JobId& job);  // deletes what document_of() has stored for the job
std::vector<RestoredJob> restored_jobs_in(const std::map<std::string, std::string>& documents, const StoreId& store);
// The highest job number in the copy; nothing once the jobs that came after the copy are known.
std::optional<std::uint64_t> last_copied_job_in(const std::map<std::string, std::string>& documents);

// A store that the journal had before.
struct FormerStore {
  StoreId store;
  WallTime copied;  // the copy was made at this time or later

  bool operator==(const FormerStore&) const = default;
};
PutDocument document_of(const FormerStore& former);
std::vector<FormerStore> former_stores_in(const std::map<std::string, std::string>& documents);

void miss_all_results(Outcome& outcome, const Reason& why);
// The latest time in this record. A copy that contains the record was made no earlier.
WallTime last_time_in(const JobRecord& record);

}  // namespace hansa
