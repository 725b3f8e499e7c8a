// Copies a journal into a single file, which needs no write-ahead log beside it.
//
// The journal may be in use meanwhile: the copy holds what was committed at one moment. SQLite writes it anew, without
// the free pages (VACUUM INTO).
#pragma once

#include <filesystem>

#include "hansa/types/result.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa {

// Fails if `to` exists. The copy is readable only by its owner, and is on disk on return. A failed copy is removed.
Status copy_journal(sqlite::Database& journal, const std::filesystem::path& to);

}  // namespace hansa
