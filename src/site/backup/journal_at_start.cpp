#include "src/site/backup/journal_at_start.hpp"

#include <filesystem>

#include "hansa/types/store_id.hpp"
#include "messages/restore.hpp"
#include "protocol/admission/documents.hpp"
#include "src/base/keys/key_doubt.hpp"
#include "src/base/keys/site_keys.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/site/store/journal_place.hpp"
#include "src/site/store/journal_summary.hpp"

namespace hansa {

static Error refusal_of_held_copy(const SiteConfig& config) {
  return refusal(Reason{ReasonCode::copy_is_held, {{"site", config.site.value}, {"folder", config.folder}}});
}

Status check_journal_maker(const SiteConfig& config, const IdentityKey& identity, const StoreId& id) {
  if (may_be_made_by(id, identity)) return success();
  return refusal("the journal in " + config.state + " belongs to another identity key than " + config.keys.identity +
                 ": restore that key, or give this site an empty state folder");
}

std::string restore_note_in(const std::string& state_folder) {
  return state_folder + "/workspaces_to_mark";
}

Status check_journal_read_only(const SiteConfig& config) {
  const auto journal = read_journal_summary(config.state);
  if (!journal) return journal.error();
  // Keys that can't be read are reported with the other files.
  if (const auto keys = load_keys(config.keys); keys && !journal->store.is_zero()) {
    if (auto own = check_journal_maker(config, keys->identity, journal->store); !own) return own;
  }
  return journal->is_held ? Status(refusal_of_held_copy(config)) : success();
}

Status check_journal_place(const SiteConfig& config, const StoreId& fresh, SqliteStore& store, StoredState& stored) {
  if (stored.documents.contains(documents::held)) return refusal_of_held_copy(config);
  const auto now = place_of_journal(config.state);
  const auto recorded = stored.documents.find(documents::place);
  const bool is_known = recorded != stored.documents.end();
  const bool is_copy = is_known && is_copied(recorded->second, now);
  if (!is_copy && (now.empty() || (is_known && recorded->second == now))) return success();
  if (is_copy) {
    KeyDoubt(config.state).note_restore();
    replace_file(restore_note_in(config.state), "", {.is_synced = true});
    const auto former = stored.store;
    const bool has_files = link_job_files(config.state, former, fresh);
    // A backup holds no results, so the folder `outputs` exists only if the whole state folder was copied.
    const auto kept = std::filesystem::exists(config.state + "/outputs") ? JobFiles::kept : JobFiles::inputs_only;
    if (auto done = store.become_restored(fresh, has_files ? kept : JobFiles::lost); !done) return done;
    auto state = store.load();
    if (!state) return state.error();
    stored = std::move(*state);
    log_event(LogSeverity::warn, "site_restored",
              {{"path", config.state},
               {"text",
                "the journal is a copy, so this site has a new store. Its pending jobs wait until all sites have said "
                "that they did not run since"}});
  }
  const std::vector<StoreRecord> records{PutDocument{documents::place, now}};
  const auto written = store.commit(records);
  return written ? success() : Status(written.error());
}

}  // namespace hansa
