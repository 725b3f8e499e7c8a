// LogMark: journal.db itself says what it needs of the log beside it.
//
// Problem: what was committed since the last checkpoint is in journal.db-wal alone. SQLite takes a log that is not
// there for an empty one, and one that was cut short for a shorter one, so that the journal would come back a little
// younger, and hand out the same job numbers again. Idea: a mark that is the log's length in journal.db whenever
// commits may be in the log, and its negative in the first commit of every log. Each checkpoint is therefore framed:
// the one is committed before it, the other after it. SQLite never makes its log shorter. Whoever copies the whole log
// into journal.db (an orderly end, any other program that opens it) leaves the negative there. A program that empties
// the log of a running daemon, as some that make backups do, makes the next one shorter than the mark says: the first
// commit into that one takes the mark back (sqlite_store.cpp). Invariant: a journal
// without a log is whole if and only if its mark is not positive, but for a crash between the two commits, when it may
// be whole and is refused all the same.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa {

// Before anything is written: refused when the log that `database` needs is gone or cut short, and files are left as
// they were. `log_bytes` is what inspect_log found; `name` is for messages.
Status expect_log(sqlite::Database& database, const std::string& name, std::uint64_t log_bytes);

// The log is about to go, or has just been made: the next may be shorter than this one or the last, on a disk without
// room. No harm when it fails, or when the journal is older than the mark.
void forget_length(sqlite::Database& database);

// The log's pages into the database, framed by the mark. SQLite's code; a full disk leaves all as it was.
int checkpoint(sqlite::Database& database);

}  // namespace hansa
