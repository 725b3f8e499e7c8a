// Finds the last lines of a log without reading the rest.
//
// A log's reader is told no size. So the end is found by trying offsets, which works with daemons and hosts of any
// release, and takes about 25 questions for a gigabyte. The lines are then counted backwards from there.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::client {

// Returns some bytes from `offset` on, and none only at or behind the log's end. They may be fewer than `wanted`. An
// older daemon sends more.
using ReadLogAt = std::function<Result<std::string>(std::uint64_t offset, std::uint64_t wanted)>;

struct LogPart {
  std::uint64_t begin = 0;
  std::uint64_t end = UINT64_MAX;
};

// Where the last `count` lines lie, as `tail -n` counts them. The log may grow or be cut meanwhile.
Result<LogPart> find_last_lines(const ReadLogAt& read, std::uint64_t count);

}  // namespace hansa::client
