// What an upgrade does to an older journal. released_journal_test.cpp looks at every record of the journals of all
// releases.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "hansa/ports/charge_reader.hpp"
#include "src/site/store/schema.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

using ::testing::HasSubstr;
namespace fs = std::filesystem;

struct Upgrade : ::testing::Test {
  TemporaryFolder folder;
  fs::path file = folder / "journal.db";

  void leave_journal_of_version(int version) {
    std::ifstream in(fs::path(HANSA_GOLDEN_DIR) / "journal" / ("v" + std::to_string(version) + ".sql"));
    const std::string sql{std::istreambuf_iterator<char>(in), {}};
    ASSERT_FALSE(sql.empty());
    auto database = sqlite::Database::open(file, sqlite::OpenAs::writer);
    ASSERT_EQ(database->execute(sql.c_str()), SQLITE_OK) << database->message();
    ASSERT_EQ(database->number("PRAGMA user_version"), version);
  }
  std::int64_t version() { return sqlite::Database::open(file, sqlite::OpenAs::reader)->number("PRAGMA user_version"); }
};

TEST_F(Upgrade, BringsAJournalOfEveryOlderVersionUpToDateAndKeepsItsJobs) {
  const int newest = journal_migrations().back().to;
  for (const int older : {1, 2, 3}) {
    leave_journal_of_version(older);
    auto store = SqliteStore::open(folder.path(), sample_store());
    ASSERT_TRUE(store.ok()) << store.error().text;
    EXPECT_EQ(version(), newest);
    const auto state = (*store)->load();
    ASSERT_TRUE(state.ok()) << state.error().text;
    EXPECT_FALSE(state->fresh);
    EXPECT_NE(state->store, sample_store());
    ASSERT_EQ(state->jobs.size(), 3u);
    ASSERT_EQ(state->runs.size(), 2u);
    EXPECT_EQ(std::get<Ended>(state->jobs[0].state).outcome->state, FinalState::completed);
    EXPECT_EQ(std::get<Ended>(state->jobs[1].state).outcome->exit.code, 3);
    EXPECT_TRUE(std::holds_alternative<Pending>(state->jobs[2].state));
    EXPECT_EQ(state->jobs[2].request->name, "waits");
    EXPECT_TRUE((*store)->job_payload(state->jobs[2].id).has_value());
    EXPECT_TRUE((*store)->commit(std::vector<StoreRecord>{PutFact{"n", 1}}).ok());
    store->reset();
    fs::remove(file);
  }
}

TEST_F(Upgrade, KeepsTheSumsOfChargesFromBeforeEnergyWasCounted) {
  leave_journal_of_version(5);
  auto store = SqliteStore::open(folder.path(), sample_store());
  ASSERT_TRUE(store.ok()) << store.error().text;
  const auto sums = (*store)->charges()->usage({}, {});
  ASSERT_EQ(sums.size(), 1u);
  EXPECT_EQ(sums[0].booked, (Money{{3}, "CNY"}));
  EXPECT_EQ(sums[0].kwh, 0);
  EXPECT_EQ(sums[0].co2_kg, 0);
}

// Put in the place of journal.db, the copy is what the older daemon left.
TEST_F(Upgrade, KeepsACopyOfTheOlderJournal) {
  leave_journal_of_version(3);
  ASSERT_TRUE(SqliteStore::open(folder.path(), sample_store()).ok());
  const auto copy = folder / "journal-schema3.db";
  ASSERT_TRUE(fs::exists(copy));
  EXPECT_EQ(fs::status(copy).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  {
    auto older = sqlite::Database::open(copy, sqlite::OpenAs::reader);
    ASSERT_TRUE(older.ok());
    EXPECT_EQ(older->number("PRAGMA user_version"), 3);
    EXPECT_EQ(older->number("SELECT count(*) FROM jobs"), 3);
    EXPECT_EQ(older->number("SELECT count(*) FROM documents"), -1) << "a table of the newer schema";
  }
  fs::rename(copy, file);
  auto again = SqliteStore::open(folder.path(), sample_store());
  ASSERT_TRUE(again.ok()) << again.error().text;
  EXPECT_EQ((*again)->load()->jobs.size(), 3u);
}

TEST_F(Upgrade, MakesNoCopyOfAJournalThatIsUpToDate) {
  SqliteStore::open(folder.path(), sample_store())->reset();
  SqliteStore::open(folder.path(), sample_store())->reset();
  for (const auto& entry : fs::directory_iterator(folder.path()))
    EXPECT_FALSE(entry.path().filename().string().starts_with("journal-schema")) << entry.path();
}

// What an older daemon does with the result: its list of migrations ends earlier.
TEST_F(Upgrade, CannotBeTakenBack) {
  SqliteStore::open(folder.path(), sample_store())->reset();
  auto database = sqlite::Database::open(file, sqlite::OpenAs::writer);
  const auto known = journal_migrations();
  const auto refused = migrate(*database, file.string(), known.first(known.size() - 1));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().kind, ErrorKind::refused);
  EXPECT_THAT(refused.error().text, HasSubstr("run the newer hansad that wrote it"));
}

}  // namespace
}  // namespace hansa::test
