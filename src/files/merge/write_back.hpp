// Writing a job's results into its submission folder, where its user may have gone on working.
//
// It is a merge of three states: the folder as it was sent, as the job left it, and as it is now
// (docs/users/write-back.md). What can't be merged stays as it is, and the job's version gets the job's number:
// "table.csv.1042". After a crash the whole is repeated, with the notes of the earlier attempt.
//
// The results come from another site: no link is followed on their way, and none becomes a key or a file that runs by
// itself (self_running_files.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/job.hpp"
#include "src/files/unpack.hpp"

namespace hansa::staging {

using FileId = std::pair<std::uint64_t, std::uint64_t>;  // device and inode

// How processes of this machine have a file open.
enum class Writing : std::uint8_t { none, at_end, anywhere };
using OpenFiles = std::map<FileId, Writing>;

struct WriteBack {
  std::string folder;
  std::string job;  // "1042", "1042_7"
  Manifest sent;
  Manifest results;
  // The log files: absolute, or relative to the folder (then no link is followed). Empty: the stream is not wanted.
  std::string stdout_file;
  std::string stderr_file;
  // Output overwrites an existing log file, as in Slurm, only if that file was last modified before this time.
  std::int64_t streams_replace_before_ns = 0;
  bool is_strict = true;  // false: only hansa.toml and git's hooks and settings count as self-running
  bool appends_streams = false;
  std::string log_lines{};    // extra lines to append to the standard output
  std::string home_folder{};  // where results below .hansa/home go; a path like stdout_file
  std::uint32_t umask = 022;
  std::int64_t group = -1;                    // of new files, if their user is a member
  std::vector<std::string> appended_names{};  // sorted names of files that the job only appends to
  std::vector<std::string> extended_names{};  // sorted names of files that its script appends to, and perhaps creates
  bool joins_only_tables = false;             // false: the lines that both sides added to any text file are joined
  // Records of steps that must not be repeated after a crash. `keep_note` stores one; a retry finds it in `notes`.
  std::vector<std::string> notes{};
  std::function<Status(const std::string&)> keep_note = [](const std::string&) { return success(); };
  std::function<OpenFiles()> list_open_files{};  // null: those that this process can see
  JobHome layout{};       // of a job with mounts: which of its files belong where (mounts/mount_layout.hpp)
  bool is_mount = false;  // `folder` is a mount: its own path is checked for guarded names too
};

struct WrittenBack {
  MissingResults missing;
  std::vector<Reason> conflicts;  // one for each file or group
  std::vector<Reason> remarks;
};

WrittenBack write_back(const WriteBack& plan, ChunkSource& source);

}  // namespace hansa::staging
