// A copy of a journal in one file, which needs no log beside it.
//
// The journal may be in use meanwhile: the copy holds what was committed at one moment. SQLite writes it anew, without
// the free pages (VACUUM INTO).
#pragma once

#include <filesystem>

#include "hansa/types/result.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa {

// Refused when `to` exists. Only its owner may read it. It is on disk when this returns; after a failure nothing is
// left of it.
Status copy_journal(sqlite::Database& journal, const std::filesystem::path& to);

}  // namespace hansa
