#include "src/platform/changes/change_log.hpp"

#include "src/platform/orgs/records.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

using sealed::Kind;

// The SQL below writes sealed::Kind and OrgState as their numbers.
//
// Rows that predate the table `changes` get version 1, the lowest: they may be from a backup, so any change must win.
constexpr const char* change_tables = R"(
CREATE TABLE changes (
  kind INTEGER NOT NULL, id TEXT NOT NULL, version INTEGER NOT NULL, is_sent INTEGER NOT NULL, PRIMARY KEY (kind, id));
CREATE INDEX unsent_changes ON changes (kind, version) WHERE is_sent = 0;
CREATE TABLE applying (mark INTEGER);
CREATE VIEW changed AS SELECT kind, id FROM changes;
CREATE TRIGGER note_change INSTEAD OF INSERT ON changed WHEN NOT EXISTS (SELECT 1 FROM applying) BEGIN
  INSERT INTO changes VALUES (new.kind, new.id, CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER), 0)
    ON CONFLICT (kind, id) DO UPDATE SET version = max(version + 1, excluded.version), is_sent = 0;
END;
CREATE TRIGGER organisation_decided AFTER UPDATE OF state ON organisations BEGIN
  INSERT INTO changed VALUES (0, new.id);
  INSERT INTO changed SELECT 1, id FROM people WHERE organisation = new.id AND old.state IN (0, 2) AND new.state = 1;
END;
CREATE TRIGGER member_changed AFTER UPDATE OF organisation, is_administrator ON people
  WHEN (SELECT state FROM organisations WHERE id = new.organisation) IN (1, 3)
  BEGIN INSERT INTO changed VALUES (1, new.id); END;
CREATE TRIGGER member_removed AFTER DELETE ON people WHEN old.organisation IS NOT NULL
  BEGIN INSERT INTO changed VALUES (1, old.id); END;
CREATE TRIGGER credential_ended AFTER DELETE ON credentials BEGIN INSERT INTO changed VALUES (2, old.id); END;
CREATE TRIGGER link_ended AFTER DELETE ON links BEGIN INSERT INTO changed VALUES (3, old.id); END;
INSERT INTO changes SELECT 0, id, 1, 0 FROM organisations WHERE state IN (1, 3);
INSERT INTO changes SELECT 1, id, 1, 0 FROM people WHERE organisation IN (SELECT id FROM changes WHERE kind = 0);
)";

constexpr const char* former_member_changes = R"(
CREATE TRIGGER name_kept AFTER INSERT ON former_members BEGIN INSERT INTO changed VALUES (4, new.user); END;
)";

// Peers get the new password only of a member of an approved organisation. They hear of every replaced password, by the
// person's id and the end of the old hash, so that a restore can't make that password valid again.
constexpr const char* password_triggers = R"(
CREATE TRIGGER password_changed AFTER UPDATE OF email, password_hash ON people BEGIN
  INSERT INTO changed SELECT 1, new.id FROM organisations WHERE id = new.organisation AND state IN (1, 3);
  INSERT INTO changed SELECT 9, old.id || substr(old.password_hash, -12)
    WHERE old.password_hash NOT IN ('', new.password_hash);
END;
)";

// Selects each change in the form that sealed::read_batch() reads. A removed record has null as its row.
constexpr const char* unsent_changes = R"(
SELECT json_array(kind, id, version, json(CASE kind
  WHEN 4 THEN (SELECT json_array(name) FROM former_members WHERE user = changes.id)
  WHEN 0 THEN (SELECT json_array(name, contact, registry_number, purpose, state, reason, registered)
               FROM organisations WHERE id = changes.id)
  WHEN 1 THEN (SELECT json_array(issuer, subject, name, since, organisation, is_administrator,
                                 email, password_hash, password_sponsor)
               FROM people WHERE id = changes.id
               AND (SELECT state FROM organisations WHERE id = organisation) IN (1, 3)) END))
FROM changes WHERE is_sent = 0 ORDER BY kind, version LIMIT 200
)";

void add_if_unknown(Transaction& db, const std::string& organisation) {
  db.run("INSERT OR IGNORE INTO organisations VALUES (?1, ?1, '', '', '', ?2, '', strftime('%s') * 1000)",
         {organisation, static_cast<int>(OrgState::suspended)});
}

void put_organisation(Transaction& db, const std::string& id, const sealed::Organisation& it) {
  add_if_unknown(db, id);
  db.run(
      "UPDATE organisations SET name = ?, contact = ?, registry_number = ?, purpose = ?, state = ?, reason = ?, "
      "registered = ? WHERE id = ?",
      {it.name, it.contact, it.registry_number, it.purpose, it.state, it.reason, it.registered_ms, id});
}

void put_member(Transaction& db, const std::string& id, const sealed::Member& it) {
  add_if_unknown(db, it.organisation);
  db.run("INSERT OR IGNORE INTO people (id, issuer, subject, name, since) VALUES (?, ?, ?, ?, ?)",
         {id, it.issuer, it.subject, it.name, it.since_ms});
  db.run("UPDATE people SET organisation = ?, is_administrator = ? WHERE id = ?",
         {it.organisation, it.is_administrator, id});
  db.run("UPDATE people SET email = ?, password_hash = ?, password_sponsor = ? WHERE id = ?",
         {it.email, it.password_hash, it.password_sponsor, id});
  if (it.is_administrator == 0) db.run("DELETE FROM links WHERE made_by = ?", {id});
}

void apply_change(Transaction& db, const sealed::Change& change) {
  const auto& [kind, id, version, record] = change;
  if (const auto* former = std::get_if<sealed::FormerMember>(&record))
    db.run("REPLACE INTO former_members VALUES (?, ?)", {id, former->name});
  if (kind == Kind::credential) db.run("DELETE FROM credentials WHERE id = ?", {id});
  if (kind == Kind::password) {
    db.run(
        "UPDATE people SET password_hash = '' WHERE id = substr(?1, 1, 16) AND id || substr(password_hash, -12) = ?1",
        {id});
  }
  if (kind == Kind::link) db.run("DELETE FROM links WHERE id = ?", {id});
  if (kind != Kind::organisation && kind != Kind::person) return;
  if (db.number("SELECT version FROM changes WHERE kind = ? AND id = ?", {static_cast<int>(kind), id}) >= version)
    return;
  db.run("REPLACE INTO changes VALUES (?, ?, ?, 1)", {static_cast<int>(kind), id, version});
  if (const auto* organisation = std::get_if<sealed::Organisation>(&record))
    return put_organisation(db, id, *organisation);
  if (const auto* member = std::get_if<sealed::Member>(&record)) return put_member(db, id, *member);
  if (kind == Kind::person) db.run("DELETE FROM people WHERE id = ?", {id});
}

}  // namespace

Result<std::unique_ptr<ChangeLog>> ChangeLog::open(PlatformStore& store) {
  if (auto made = store.migrate("changes", {change_tables}); !made) return made.error();
  if (auto made = store.migrate("changes of former members", {former_member_changes}); !made) return made.error();
  if (auto made = store.migrate("changes of passwords", {password_triggers}); !made) return made.error();
  return std::unique_ptr<ChangeLog>(new ChangeLog(store));
}

Result<sealed::Batch> ChangeLog::next_batch() const {
  constexpr std::size_t batch_bytes = 8u << 10;
  return store_.transact([](Transaction& db) -> Result<sealed::Batch> {
    std::string batch = "[";
    for (const auto& change : db.rows(unsent_changes)) {
      if (batch.size() < batch_bytes) batch += (batch.size() == 1 ? "" : ",") + change.text(0);
    }
    return sealed::read_batch(batch + "]").value_or(sealed::Batch());
  });
}

// Removals of credentials and links can't be undone, so their versions need not be kept once they are sent.
Status ChangeLog::mark_sent(const sealed::Batch& batch) {
  return store_.transact([&](Transaction& db) {
    for (const auto& change : batch) {
      const bool is_final = change.kind > Kind::person;
      db.run(std::string(is_final ? "DELETE FROM changes" : "UPDATE changes SET is_sent = 1") +
                 " WHERE kind = ? AND id = ? AND version = ?",
             {static_cast<int>(change.kind), change.id, change.version});
    }
    return success();
  });
}

Status ChangeLog::apply(const sealed::Batch& batch) {
  return store_.transact([&](Transaction& db) {
    db.run("INSERT INTO applying VALUES (1)");
    for (const auto& change : batch) apply_change(db, change);
    db.run("DELETE FROM applying");
    return success();
  });
}

Status ChangeLog::add_unknown(const std::vector<std::string>& organisations) {
  return store_.transact([&](Transaction& db) {
    for (const auto& id : organisations) add_if_unknown(db, id);
    return success();
  });
}

}  // namespace hansa::platform
