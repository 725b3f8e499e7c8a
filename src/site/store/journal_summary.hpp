// Reads what a start would find in a journal, without changing it. A daemon may use the journal meanwhile.
#pragma once

#include <filesystem>

#include "hansa/types/ids.hpp"
#include "hansa/types/result.hpp"

namespace hansa {

struct JournalSummary {
  StoreId store;         // zero if there is no journal yet
  bool is_held = false;  // the site is a restored copy that found its original alive
};

// Fails as a start would for a foreign or damaged file, a lost log or a newer schema. A daemon must not call this for
// its own journal, because closing the file would drop SQLite's locks.
Result<JournalSummary> read_journal_summary(const std::filesystem::path& state_folder);

}  // namespace hansa
