// Reads the folder of the audit log. Each file is named by the number of its first line: 000000000001.jsonl.
//
// A file that logrotate renamed or copied (.jsonl.1, .jsonl-20261227), with or without gzip, still belongs to the log.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::audit {

struct LogFile {
  std::uint64_t first_line = 0;
  std::string path;
  bool is_rotated = false;  // logrotate renamed or copied it, so the daemon never appends to it
};

std::string file_name(std::uint64_t first_line);

// Lists the non-empty log files in order. If logrotate left several copies of a file, only one of them is listed.
std::vector<LogFile> files_in(const std::string& folder);

// Calls `take` with each line and its line feed, which the last one may lack. Stops at the first error of `take`.
Status read_lines(const std::string& path, const std::function<Status(std::string_view)>& take);

// The last complete line that can be read from the newest file; empty if there is none.
std::string last_line(const std::string& folder);

// Calls `take` with the whole lines whose numbers are below `before`, the newest first, until it returns false.
// A damaged line has the number 0.
using TakeLine = std::function<bool(std::uint64_t number, std::string_view line)>;
Status read_backwards(const std::string& folder, std::uint64_t before, const TakeLine& take);

}  // namespace hansa::audit
