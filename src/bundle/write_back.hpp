// Writing a job's results into its submission folder, where its user may have gone on working.
//
// Each file is written under another name, synced and renamed. It replaces only a file that is still as it was sent.
// Beside any other, the job's copy gets the job's number: "table.csv.1042". Nothing is deleted. A file that has the
// job's content already counts as written, so the whole may be repeated after a crash.
//
// The results come from another site: no link is followed on their way, and none becomes a key or a file that runs by
// itself (self_running_files.hpp).
#pragma once

#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "src/bundle/unpack.hpp"

namespace hansa::staging {

struct WriteBack {
  std::string folder;
  std::string job;  // "1042", "1042_7"
  Manifest sent;
  Manifest results;
  // Absolute, or relative to the folder and then without links. Empty: the stream is not wanted.
  std::string stdout_file;
  std::string stderr_file;
  // A stream replaces a file that is older than this, as in Slurm.
  std::int64_t streams_replace_before_ns = 0;
  bool is_strict = true;  // else only git's hooks and settings count as running by themselves
};

struct WrittenBack {
  MissingResults missing;
  std::vector<Reason> conflicts;  // and settings that were left out; standard output ends with them too
};

WrittenBack write_back(const WriteBack& plan, ChunkSource& source);

}  // namespace hansa::staging
