#include "src/site/store/schema.hpp"

#include <sqlite3.h>

#include <array>
#include <string>

#include "src/site/store/journal_file.hpp"

namespace hansa {

namespace {

// Records are small and change often, payloads are large and never change: they live in tables of their own, so that
// a change of state writes one page. All rows sit in their key's own tree (WITHOUT ROWID): an ordinary table has an
// index besides, and each tree that a submission touches is one more page to write before its sync. Payloads are read
// one by one and rarely, so that it does not matter that few of them share a page.
constexpr const char* first_tables = R"sql(
CREATE TABLE identity (store BLOB NOT NULL);
CREATE TABLE facts (name TEXT PRIMARY KEY, value INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE jobs (store BLOB, number INTEGER, task INTEGER, record BLOB NOT NULL,
                   PRIMARY KEY (store, number, task)) WITHOUT ROWID;
CREATE TABLE runs (store BLOB, number INTEGER, task INTEGER, epoch INTEGER, record BLOB NOT NULL,
                   PRIMARY KEY (store, number, task, epoch)) WITHOUT ROWID;
CREATE TABLE job_payloads (store BLOB NOT NULL, number INTEGER NOT NULL, task INTEGER NOT NULL, payload BLOB NOT NULL,
                           PRIMARY KEY (store, number, task)) WITHOUT ROWID;
CREATE TABLE run_payloads (store BLOB NOT NULL, number INTEGER NOT NULL, task INTEGER NOT NULL,
                           epoch INTEGER NOT NULL, payload BLOB NOT NULL,
                           PRIMARY KEY (store, number, task, epoch)) WITHOUT ROWID;
CREATE TABLE notes (store BLOB NOT NULL, number INTEGER NOT NULL, task INTEGER NOT NULL, text TEXT NOT NULL,
                    PRIMARY KEY (store, number, task)) WITHOUT ROWID;
)sql";

// Whether the log holds more than the database (log_mark.hpp).
constexpr const char* log_mark = R"sql(
CREATE TABLE log_mark (more INTEGER NOT NULL);
INSERT INTO log_mark VALUES (0);
)sql";

// Copies of other origins' records: small, and found by their job alone.
constexpr const char* copies_table = R"sql(
CREATE TABLE copies (store BLOB, number INTEGER, task INTEGER, copy BLOB NOT NULL,
                     PRIMARY KEY (store, number, task)) WITHOUT ROWID;
)sql";

constexpr const char* documents_table = R"sql(
CREATE TABLE documents (name TEXT PRIMARY KEY, bytes BLOB NOT NULL) WITHOUT ROWID;
)sql";

// Charges are only ever appended. Each names its row of sums, which holds all that people filter and group by.
constexpr const char* charges_tables = R"sql(
CREATE TABLE charges (id INTEGER PRIMARY KEY, list BLOB NOT NULL, number INTEGER NOT NULL, origin TEXT NOT NULL,
                      job INTEGER NOT NULL, task INTEGER NOT NULL, sums INTEGER NOT NULL, written INTEGER NOT NULL,
                      record BLOB NOT NULL, UNIQUE (list, number));
CREATE INDEX charges_by_job ON charges (origin, job, task);
CREATE TABLE charge_sums (id INTEGER PRIMARY KEY, month INTEGER, host TEXT, origin TEXT, user TEXT, budget TEXT,
                          pool TEXT, currency TEXT, booked INTEGER, runs INTEGER, billed_seconds REAL,
                          billed_unit_hours REAL, unit_hours REAL,
                          UNIQUE (month, host, origin, user, budget, pool, currency));
)sql";

constexpr const char* energy_columns = R"sql(
ALTER TABLE charge_sums ADD COLUMN kwh REAL NOT NULL DEFAULT 0;
ALTER TABLE charge_sums ADD COLUMN co2_kg REAL NOT NULL DEFAULT 0;
)sql";

constexpr const char* margin_column = "ALTER TABLE charge_sums ADD COLUMN margin INTEGER NOT NULL DEFAULT 0";

constexpr std::array migrations_so_far{
    Migration{.to = 1, .sql = first_tables},   Migration{.to = 2, .sql = log_mark},
    Migration{.to = 3, .sql = copies_table},   Migration{.to = 4, .sql = documents_table},
    Migration{.to = 5, .sql = charges_tables}, Migration{.to = 6, .sql = energy_columns},
    Migration{.to = 7, .sql = margin_column},
};

std::string set_pragma(const char* name, std::int64_t value) {
  return std::string("PRAGMA ") + name + " = " + std::to_string(value);
}

int run_one(sqlite::Database& database, const Migration& migration) {
  int code = database.execute(migration.sql);
  if (code == SQLITE_OK) code = database.execute(set_pragma("user_version", migration.to).c_str());
  return code;
}

int write_identity(sqlite::Database& database, const StoreId& id) {
  if (const int code = database.execute(set_pragma("application_id", journal_application_id).c_str())) return code;
  sqlite::Statement insert;
  if (const int code = database.prepare("INSERT INTO identity VALUES (?)", insert)) return code;
  return insert.run(id);
}

int create_all(sqlite::Database& database, const StoreId& id, std::span<const Migration> migrations) {
  int code = database.execute("BEGIN IMMEDIATE");
  for (const auto& migration : migrations)
    if (code == SQLITE_OK) code = run_one(database, migration);
  if (code == SQLITE_OK) code = write_identity(database, id);
  if (code == SQLITE_OK) code = database.execute("COMMIT");
  return code;
}

int migrate_one(sqlite::Database& database, const Migration& migration) {
  int code = database.execute("BEGIN IMMEDIATE");
  if (code == SQLITE_OK) code = run_one(database, migration);
  if (code == SQLITE_OK) code = database.execute("COMMIT");
  return code;
}

Error too_new(const std::string& name, std::int64_t version, int newest) {
  return refusal("cannot use the journal " + name + ": it has schema version " + std::to_string(version) +
                 " and this program knows versions up to " + std::to_string(newest) +
                 "; run the newer hansad that wrote it");
}

}  // namespace

std::span<const Migration> journal_migrations() {
  return migrations_so_far;
}

Status create_schema(sqlite::Database& database, const StoreId& id, std::span<const Migration> migrations) {
  if (create_all(database, id, migrations) == SQLITE_OK) return success();
  auto error = internal_error("cannot create a new journal: " + database.message());
  database.roll_back();
  return error;
}

Result<std::int64_t> schema_version(sqlite::Database& database, const std::string& name,
                                    std::span<const Migration> migrations) {
  const auto version = database.number("PRAGMA user_version");
  if (version < 1)
    return corrupt("cannot use the journal " + name + ": its schema version can't be read (" + database.message() +
                   "); restore a copy of the state folder");
  if (version > migrations.back().to) return too_new(name, version, migrations.back().to);
  return version;
}

Status migrate(sqlite::Database& database, const std::string& name, std::span<const Migration> migrations) {
  const auto version = schema_version(database, name, migrations);
  if (!version) return version.error();
  for (const auto& migration : migrations.subspan(static_cast<std::size_t>(*version))) {
    if (migrate_one(database, migration) == SQLITE_OK) continue;
    auto error = internal_error("cannot upgrade the journal " + name + " to schema version " +
                                std::to_string(migration.to) + ": " + database.message() + "; it was not changed");
    database.roll_back();
    return error;
  }
  return success();
}

}  // namespace hansa
