// The journals of all releases, opened by this build: every record is there, field by field.
//
// tests/golden/journal/vN.sql is of schema version N. HANSA_REWRITE_GOLDEN=1 writes that of the newest version, with a
// record of every kind, unless there is one: journals like it are out there. Records gain fields within one schema, so
// vN.1.sql, vN.2.sql, … are those of earlier releases.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "hansa/ports/charge_reader.hpp"
#include "protocol/billing/records/records.hpp"
#include "protocol/wire/codec.hpp"
#include "src/site/store/schema.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/fill.hpp"
#include "tests/support/golden_files.hpp"
#include "tests/support/kept_fields.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

namespace fs = std::filesystem;

fs::path recording_of(int version) {
  return fs::path(HANSA_GOLDEN_DIR) / "journal" / ("v" + std::to_string(version) + ".sql");
}

// --- What is in a recording ------------------------------------------------------------------------------------------

// A job in every state, with every outcome; a run in every state; one of each with nothing but its id.
std::vector<StoreRecord> every_job_and_run() {
  Filler filler{CountingSource{}};
  std::vector<StoreRecord> records{PutJob{{.id = sample_job_id(1)}}, PutRun{{.key = sample_run_key(1)}}};
  std::uint64_t number = 1;
  const auto add_job = [&](const JobState& state) {
    auto record = filler.make<JobRecord>();
    ++number;
    record.id = sample_job_id(number, static_cast<std::int32_t>(number % 3) - 1);  // some are tasks
    record.state = state;
    records.push_back(PutJob{record});
  };
  for (const auto& state : one_of_each<JobState>()) add_job(state);
  for (std::size_t end = 0; end < wire::enumerator_count<FinalState>; ++end) {
    auto ended = filler.make<Ended>();
    auto outcome = *ended.outcome;
    outcome.state = static_cast<FinalState>(end);
    ended.outcome = Shared<Outcome>(outcome);
    add_job(ended);
  }
  for (std::size_t state = 0; state < wire::enumerator_count<RunState>; ++state) {
    auto record = filler.make<RunRecord>();
    record.key = sample_run_key(++number, state + 1);
    record.state = static_cast<RunState>(state);
    records.push_back(PutRun{record});
  }
  return records;
}

template <class Visit>
void for_each_billing_table(Visit visit) {
  using namespace billing;
  std::apply([&](const auto&... table) { (visit(table), ...); },
             std::tuple(list_table, budget_table, entry_table, reservation_table, family_table, marks_table, bill_table,
                        recovery_table, cap_table));
}

template <class T>
Signed<T> counted_and_signed() {
  return {counted<T>(), billing::to_bytes(counted<T>()), counted<Signature>()};
}

std::vector<StoreRecord> every_billing_record() {
  Effects out;
  for_each_billing_table([&]<class T>(const billing::Table<T>& table) {
    if constexpr (std::is_same_v<T, Bill>) {
      table.put("1", {counted_and_signed<BillText>(), {counted_and_signed<BillAct>()}}, out);
    } else {
      table.put("1", counted<T>(), out);
    }
  });
  const ChargeRow row{counted_and_signed<Charge>(),
                      ListKind::host_only,
                      {"host"},
                      {"origin"},
                      2,
                      "user",
                      "budget",
                      {{3}, "CNY"},
                      ChargeFault::beyond_terms,
                      4,
                      {5},
                      {6}};
  out.persist.emplace_back(PutCharge{std::make_shared<const ChargeRow>(row)});
  return out.persist;
}

std::vector<StoreRecord> every_record() {
  auto records = every_job_and_run();
  auto copy = counted<JobCopy>();
  copy.record.id = sample_job_id(100);
  const std::vector<StoreRecord> others{PutJobPayload{sample_job_id(1), encode(counted<JobPayload>())},
                                        PutRunPayload{sample_run_key(1), encode(counted<JobPayload>())},
                                        PutNote{sample_job_id(1), R"({"at":1,"sites":[]})"},
                                        PutFact{"next_job_number", 101},
                                        PutCopy{copy},
                                        PutDocument{"trust", "any bytes"}};
  records.insert(records.end(), others.begin(), others.end());
  for (const auto& record : every_billing_record()) records.push_back(record);
  return records;
}

std::vector<std::string> rows(sqlite::Database& database, const std::string& sql) {
  std::vector<std::string> found;
  sqlite::Statement statement;
  if (database.prepare(sql, statement) != SQLITE_OK) return found;  // a table that this version did not have
  while (statement.next()) found.emplace_back(statement.bytes(0));
  return found;
}

std::string as_sql(sqlite::Database& database) {
  std::string text;
  for (const std::string pragma : {"application_id", "user_version"})
    text += "PRAGMA " + pragma + " = " + std::to_string(database.number("PRAGMA " + pragma)) + ";\n";
  text += "BEGIN TRANSACTION;\n";
  for (const auto& table : rows(database, "SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY name")) {
    text += rows(database, "SELECT sql FROM sqlite_master WHERE name = '" + table + "'").front() + ";\n";
    const auto values =
        rows(database,
             "SELECT group_concat('quote(' || name || ')', ' || '','' || ') FROM pragma_table_info('" + table + "')");
    for (const auto& row : rows(database, "SELECT " + values.front() + " FROM " + table))
      text += "INSERT INTO " + table + " VALUES(" + row + ");\n";
  }
  for (const auto& index : rows(database, "SELECT sql FROM sqlite_master WHERE type = 'index' AND sql NOT NULL"))
    text += index + ";\n";
  return text + "COMMIT;\n";
}

void record_newest() {
  const TemporaryFolder folder;
  {
    auto store = SqliteStore::open(folder.path(), sample_store());
    ASSERT_TRUE(store.ok()) << store.error().text;
    ASSERT_TRUE((*store)->commit(every_record()).ok());
  }
  const auto version = journal_migrations().back().to;
  auto database = sqlite::Database::open(folder / "journal.db", sqlite::OpenAs::reader);
  std::ofstream(recording_of(version))
      << "-- A journal of schema version " << version
      << " with a record of every kind, written by released_journal_test.cpp. Kept for ever.\n"
      << as_sql(*database);
}

// --- Whether this build finds it -------------------------------------------------------------------------------------

struct Blob {
  RunKey key;  // of a job's: without an epoch
  std::string bytes;
};

// Payloads and notes, which are asked for by their key.
std::vector<Blob> blobs(sqlite::Database& database, const std::string& columns, const std::string& table) {
  std::vector<Blob> found;
  sqlite::Statement row;
  EXPECT_EQ(database.prepare("SELECT store, number, task, " + columns + " FROM " + table, row), SQLITE_OK);
  while (row.next()) {
    const JobId job{.store = row.store_id(0),
                    .number = static_cast<std::uint64_t>(row.integer(1)),
                    .task = static_cast<std::int32_t>(row.integer(2))};
    found.push_back({{job, Epoch{static_cast<std::uint64_t>(row.integer(3))}}, std::string(row.bytes(4))});
  }
  return found;
}

struct Recorded {
  std::vector<std::string> jobs, runs, copies, documents, facts, charges;
  std::vector<Blob> job_payloads, run_payloads, notes;
};

Recorded read_all(sqlite::Database& database) {
  return {.jobs = rows(database, "SELECT record FROM jobs ORDER BY store, number, task"),
          .runs = rows(database, "SELECT record FROM runs ORDER BY store, number, task, epoch"),
          .copies = rows(database, "SELECT copy FROM copies ORDER BY store, number, task"),
          .documents = rows(database, "SELECT name || '=' || bytes FROM documents"),
          .facts = rows(database, "SELECT name || '=' || value FROM facts"),
          .charges = rows(database, "SELECT record FROM charges ORDER BY id"),
          .job_payloads = blobs(database, "0, payload", "job_payloads"),
          .run_payloads = blobs(database, "epoch, payload", "run_payloads"),
          .notes = blobs(database, "0, text", "notes")};
}

template <class Record>
void expect_kept(const std::vector<std::string>& recorded, const std::vector<Record>& loaded, const char* what) {
  ASSERT_EQ(loaded.size(), recorded.size()) << what;
  for (std::size_t at = 0; at < recorded.size(); ++at)
    EXPECT_TRUE(keeps_fields(recorded[at], encode(loaded[at]))) << what << " " << at << " lost or changed a field";
}

void expect_billing_kept(const Recorded& recorded, const Store& store, const StoredState& state) {
  const auto charges = store.charges()->find({}).rows;
  ASSERT_EQ(charges.size(), recorded.charges.size());
  for (std::size_t at = 0; at < charges.size(); ++at) {
    EXPECT_TRUE(keeps_fields(recorded.charges[at], billing::to_bytes(charges[at])));
    EXPECT_TRUE(keeps_fields(charges[at].charge.bytes, billing::to_bytes(charges[at].charge.value)));
  }
  for_each_billing_table([&](const auto& table) {
    for (const auto& value : table.load(state.documents))
      EXPECT_TRUE(keeps_fields(state.documents.at(std::string(table.prefix) + "1"), billing::to_bytes(value)))
          << table.prefix;
  });
}

void expect_every_record(const std::string& sql) {
  const TemporaryFolder folder;
  Recorded recorded;
  {
    auto database = sqlite::Database::open(folder / "journal.db", sqlite::OpenAs::writer);
    ASSERT_EQ(database->execute(sql.c_str()), SQLITE_OK) << database->message();
    recorded = read_all(*database);
  }
  auto store = SqliteStore::open(folder.path(), sample_store());
  ASSERT_TRUE(store.ok()) << store.error().text;
  const auto state = (*store)->load();
  ASSERT_TRUE(state.ok()) << state.error().text;
  expect_kept(recorded.jobs, state->jobs, "job");
  expect_kept(recorded.runs, state->runs, "run");
  expect_kept(recorded.copies, state->copies, "copy");
  expect_billing_kept(recorded, **store, *state);
  for (const auto& document : recorded.documents) {
    const auto name = document.substr(0, document.find('='));
    EXPECT_EQ(name + "=" + state->documents.at(name), document);
  }
  for (const auto& fact : recorded.facts) {
    const auto name = fact.substr(0, fact.find('='));
    EXPECT_EQ(name + "=" + std::to_string(state->facts.at(name)), fact);
  }
  for (const auto& [key, bytes] : recorded.job_payloads) EXPECT_EQ(**(*store)->job_payload(key.job), bytes);
  for (const auto& [key, bytes] : recorded.run_payloads) EXPECT_EQ(**(*store)->run_payload(key), bytes);
  for (const auto& [key, text] : recorded.notes) EXPECT_EQ((*store)->note(key.job), text);
}

struct ReleasedJournal : ::testing::TestWithParam<int> {};

TEST_P(ReleasedJournal, OpensWithEveryRecord) {
  const auto newest = recording_of(GetParam());
  if (!fs::exists(newest) && std::getenv("HANSA_REWRITE_GOLDEN") != nullptr) record_newest();
  ASSERT_TRUE(fs::exists(newest)) << newest << " is missing: record it with HANSA_REWRITE_GOLDEN=1";
  for (const auto& [name, sql] : with_earlier_recordings(newest)) {
    SCOPED_TRACE(name);
    expect_every_record(sql);
  }
}

INSTANTIATE_TEST_SUITE_P(Version, ReleasedJournal, ::testing::Range(1, journal_migrations().back().to + 1),
                         [](const auto& version) { return std::to_string(version.param); });

}  // namespace
}  // namespace hansa::test
