// Reads from a log of `strace -f -y` which paths a run used, and how. Malformed input never causes an error.
#pragma once

#include <istream>
#include <map>
#include <set>
#include <string>

namespace hansa::client {

// If no flag is set, the run only looked at the path, as stat() does.
struct FileUse {
  bool is_read = false;  // read before the run created or truncated the file
  bool is_listed = false;
  bool is_run = false;
  bool is_written = false;
  bool is_made = false;     // created or truncated
  bool may_be_new = false;  // the run would have created it, had it been missing
  bool is_tested_for_writing = false;
  bool is_from_afar = false;  // opened by a process whose current folder does not hold it
};

// By absolute path, as the run named it: with its links and "..".
using FileUses = std::map<std::string, FileUse>;

struct RunTrace {
  FileUses uses;                                          // only from calls that succeeded
  std::set<std::string> missing;                          // paths that it looked for in vain
  std::set<std::pair<std::string, std::string>> renames;  // except those of mv, which copies if a rename fails
  bool asked_for_io_uring = false;
};

// The calls that the reader needs, for strace's -e.
inline constexpr const char* traced_calls = "trace=file,process,fchdir";

// Adds the log's calls, except those of Hansa's and Slurm's own commands. The run began in `folder`.
void read_strace_log(std::istream& log, const std::string& folder, RunTrace& trace);

}  // namespace hansa::client
