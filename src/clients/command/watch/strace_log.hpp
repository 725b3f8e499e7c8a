// Reads what `strace -f -y` wrote of a run: which paths it used, and how. Any bytes give an answer.
#pragma once

#include <istream>
#include <map>
#include <set>
#include <string>

namespace hansa::client {

// A path with none of these was only looked at, as by stat().
struct FileUse {
  bool is_read = false;  // before the run made or emptied it
  bool is_listed = false;
  bool is_run = false;
  bool is_written = false;
  bool is_made = false;  // or emptied
};

// By absolute path, as the run named it: with its links and "..".
using FileUses = std::map<std::string, FileUse>;

struct RunTrace {
  FileUses uses;                                          // by calls that succeeded
  std::set<std::string> missing;                          // paths that it looked for in vain
  std::set<std::pair<std::string, std::string>> renames;  // except by mv, which copies where it can't rename
};

// The calls that the reader needs, for strace's -e.
inline constexpr const char* traced_calls = "trace=file,process,fchdir";

// Adds the log's calls, except those of Hansa's and Slurm's own commands. The run began in `folder`.
void read_strace_log(std::istream& log, const std::string& folder, RunTrace& trace);

}  // namespace hansa::client
