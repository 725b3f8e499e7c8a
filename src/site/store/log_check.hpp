// Whether journal.db-wal is whole, as far as it can know itself.
//
// Problem: SQLite reads its log up to the first frame whose checksum is wrong and takes that for the end, because after
// a power loss it is. A log that was damaged in its middle therefore loses every commit behind the damage in silence,
// and the daemon hands out the same job numbers again. Idea: a commit begins only once the one before it is synced,
// hence a power loss leaves at most one that is torn, and nothing of another behind it. Where there is more, it was no
// power loss. What can't be told apart from one is damage in the last commit.
//
// The format is SQLite's, "Database File Format", section 4. Checksums run on from frame to frame; as each frame also
// holds the sum so far, those behind a damaged one can still be judged.
#pragma once

#include <cstdint>
#include <filesystem>

#include "hansa/types/result.hpp"

namespace hansa {

// How long the log is, in bytes; 0 when there is none, or no commit in it. An Error of kind corrupt when it is damaged.
// Changes nothing, and must be asked before SQLite opens the journal.
Result<std::uint64_t> inspect_log(const std::filesystem::path& log);

}  // namespace hansa
