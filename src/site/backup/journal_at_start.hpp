// What a daemon checks of its journal before any peer hears from it: who made it, and whether it is a copy.
#pragma once

#include <string>

#include "src/site/config/site_config.hpp"
#include "src/site/store/sqlite_store.hpp"

namespace hansa {

// Refuses a journal of another identity key. No peer would believe that it is this site's, or answer its awards.
Status check_journal_maker(const SiteConfig& config, const IdentityKey& identity, const StoreId& id);
// If the journal is a copy, treats the site as restored: gives it the store id `fresh`, and loads `stored` again.
Status check_journal_place(const SiteConfig& config, const StoreId& fresh, SqliteStore& store, StoredState& stored);
// For `hansad --check`: refuses a journal that a start would refuse. Never call it in a daemon (journal_summary.hpp).
Status check_journal_read_only(const SiteConfig& config);
// A marker file that exists from a restore until the workspaces are marked as restored, even across a failed start.
std::string restore_note_in(const std::string& state_folder);

}  // namespace hansa
