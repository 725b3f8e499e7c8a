// A whole site in one file, and back.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "protocol/admission/documents.hpp"
#include "src/site/backup/backup_names.hpp"
#include "src/site/backup/journal_at_start.hpp"
#include "src/site/backup/site_backup.hpp"
#include "src/site/config/init.hpp"
#include "src/site/store/journal_place.hpp"
#include "src/site/store/sqlite.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

constexpr WallTime monday{1'700'000'500'000};

struct SiteBackup : ::testing::Test {
  TemporaryFolder folder;
  std::string site = (folder / "taihu").string();
  std::string file = (folder / "monday").string();
  std::string other = (folder / "restored").string();
  std::unique_ptr<SqliteStore> store;

  void SetUp() override {
    ASSERT_TRUE(init_site({.folder = site, .site = "taihu"}).ok());
    store = open(site);
    const auto place = place_of_journal(fs::path(site) / "state");
    const std::vector<StoreRecord> records{PutJob{sample_job(1)},
                                           PutJobPayload{sample_job_id(1), std::string("script")},
                                           PutDocument{documents::place, place}};
    ASSERT_TRUE(store->commit(records).ok());
  }
  static std::unique_ptr<SqliteStore> open(const std::string& where) {
    auto opened = SqliteStore::open(fs::path(where) / "state", sample_store());
    EXPECT_TRUE(opened.ok()) << opened.error().text;
    return opened ? std::move(*opened) : nullptr;
  }
  static std::string content(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void back_up() {
    const auto done = back_up_site(site + "/hansad.toml", file, monday);
    ASSERT_TRUE(done.ok()) << done.error().text;
    EXPECT_EQ(done->site, "taihu");
  }
};

struct JournalCheck : SiteBackup {
  std::string journal = site + "/state/journal.db";

  std::string obstacle() const {
    const auto checked = check_journal_read_only(load_config(site + "/hansad.toml").value());
    return checked ? "" : checked.error().text;
  }
};

TEST_F(JournalCheck, NamesAHeldCopyUntilItMayTakeOverAndChangesNothing) {
  EXPECT_EQ(obstacle(), "") << "beside a running daemon";
  ASSERT_TRUE(store->commit(std::vector<StoreRecord>{PutDocument{documents::held, "1"}}).ok());
  store.reset();
  const auto before = content(journal);
  EXPECT_THAT(obstacle(), HasSubstr("hansa restore --take-over " + site + ","));
  EXPECT_TRUE(content(journal) == before);
  ASSERT_TRUE(release_held_journal(site + "/state").ok());
  EXPECT_EQ(obstacle(), "");
  EXPECT_TRUE(open(site)->load().ok());
}

TEST_F(JournalCheck, RefusesANewerSchemaInTheWordsOfAStart) {
  store.reset();
  sqlite::Database::open(journal, sqlite::OpenAs::writer)->execute("PRAGMA user_version = 999");
  const auto checked = obstacle();
  EXPECT_EQ(checked, SqliteStore::open(site + "/state", sample_store()).error().text);
}

TEST_F(JournalCheck, RefusesADamagedRecordInTheWordsOfAStart) {
  store.reset();
  sqlite::Database::open(journal, sqlite::OpenAs::writer)->execute("UPDATE jobs SET record = x'c1'");
  const auto checked = obstacle();
  EXPECT_EQ(checked, open(site)->load().error().text);
}

TEST_F(JournalCheck, RefusesAJournalThatLostItsLogInACrash) {
  fs::copy_file(journal, file);
  store.reset();
  fs::rename(file, journal);
  EXPECT_THAT(obstacle(), HasSubstr("journal.db-wal is gone"));
  EXPECT_FALSE(SqliteStore::open(site + "/state", sample_store()).ok());
}

TEST_F(SiteBackup, OfARunningSiteHoldsItsJobsConfigurationAndKeys) {
  back_up();
  EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  const auto restored = restore_site(file, other + "/");
  ASSERT_TRUE(restored.ok()) << restored.error().text;
  EXPECT_EQ(restored->folder, other);
  for (const auto* name : {"/hansad.toml", "/policy.toml", "/identity.key", "/transport.key", "/api.token"}) {
    EXPECT_EQ(content(other + name), content(site + name)) << name;
  }
  EXPECT_EQ(fs::status(other + "/identity.key").permissions(), fs::perms::owner_read | fs::perms::owner_write);
  const auto copy = open(other);
  const auto state = copy->load();
  ASSERT_TRUE(state.ok()) << state.error().text;
  ASSERT_EQ(state->jobs.size(), 1u);
  EXPECT_EQ(state->jobs.front(), sample_job(1));
  EXPECT_EQ(**copy->job_payload(sample_job_id(1)), "script");
}

TEST_F(SiteBackup, HoldsTheNamesAndOriginsOfAClustersPoolsByWhichPricesAndRulesGo) {
  const auto names = {"/state/kubernetes-pool-names.json", "/state/kubernetes-pool-origins.json", "/state/runs/.pools"};
  fs::create_directory(site + "/state/runs");
  for (const auto* name : names) std::ofstream(site + name) << name;
  back_up();
  ASSERT_TRUE(restore_site(file, other).ok());
  for (const auto* name : names) EXPECT_EQ(content(other + name), name);
  EXPECT_EQ(fs::status(other + "/state/runs").permissions(), fs::status(other + "/state").permissions());
  EXPECT_TRUE(verify_backup(file).ok());
}

TEST_F(SiteBackup, IsKnownAsACopyWhereverItIsRestored) {
  back_up();
  ASSERT_TRUE(restore_site(file, other).ok());
  const auto recorded = open(other)->load()->documents.at(documents::place);
  EXPECT_TRUE(is_copied(recorded, place_of_journal(fs::path(other) / "state")));
  ASSERT_TRUE(accept_moved_site(other).ok());
  const auto accepted = open(other)->load()->documents.at(documents::place);
  EXPECT_FALSE(is_copied(accepted, place_of_journal(fs::path(other) / "state")));
}

TEST_F(SiteBackup, HoldsNothingThatCameLater) {
  back_up();
  ASSERT_TRUE(store->commit(std::vector<StoreRecord>{PutJob{sample_job(2)}}).ok());
  ASSERT_TRUE(restore_site(file, other).ok());
  EXPECT_EQ(open(other)->load()->jobs.size(), 1u);
}

TEST_F(SiteBackup, IsRestoredOnceTheStateThatOutlivedItsConfigurationIsMovedAway) {
  back_up();
  fs::create_directories(other + "/state/runs");
  const auto refused = restore_site(file, other);
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().text, HasSubstr("configuration and keys are not in " + other));
  fs::rename(other + "/state", other + "/old-state");
  EXPECT_TRUE(restore_site(file, other).ok());
}

TEST_F(SiteBackup, IsNeverWrittenOverAFileNorASiteOverAnother) {
  back_up();
  const auto before = content(file);
  EXPECT_FALSE(back_up_site(site + "/hansad.toml", file, monday).ok());
  EXPECT_EQ(content(file), before);
  const auto refused = restore_site(file, site);
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().text, HasSubstr("nothing was changed"));
  EXPECT_EQ(store->load()->jobs.size(), 1u);
}

TEST_F(SiteBackup, IsNoJournalAndAJournalIsNoBackup) {
  back_up();
  fs::create_directories(other + "/state");
  fs::copy_file(file, other + "/state/journal.db");
  EXPECT_FALSE(SqliteStore::open(fs::path(other) / "state", sample_store()).ok());
  const auto refused = restore_site(site + "/state/journal.db", folder / "third");
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().text, HasSubstr("is not a backup"));
  EXPECT_FALSE(restore_site((folder / "nowhere").string(), folder / "third").ok());
}

TEST(AutomaticBackups, AreThinnedToHoursAndThenToDays) {
  constexpr std::int64_t step_ms = 300'000, day_ms = 86'400'000, end_ms = 40 * day_ms - step_ms;
  std::vector<DatedBackup> kept;
  for (WallTime at; at.unix_ms <= end_ms; at.unix_ms += step_ms) {
    kept.push_back({.made = at});
    for (const auto& old : surplus_backups(kept, at, 30))
      kept.erase(std::ranges::find(kept, old.made, &DatedBackup::made));
  }
  EXPECT_EQ(kept.front().made.unix_ms, 10 * day_ms);
  EXPECT_EQ(kept.size(), 29u + 24u + 6u);
  EXPECT_TRUE(surplus_backups(kept, WallTime{day_ms}, 30).empty()) << "the clock was set back";
}

TEST(JournalPlace, TellsACopyFromAFileThatWasMoved) {
  const TemporaryFolder folder;
  fs::create_directories(folder / "state");
  std::ofstream(folder / "state/journal.db") << "bytes";
  const auto place = place_of_journal(folder / "state");
  EXPECT_FALSE(is_copied(place, place));
  fs::rename(folder / "state", folder / "moved");
  EXPECT_FALSE(is_copied(place, place_of_journal(folder / "moved")));
  fs::copy(folder / "moved", folder / "copied");
  EXPECT_TRUE(is_copied(place, place_of_journal(folder / "copied")));
  EXPECT_FALSE(is_copied("", place)) << "an older release recorded none";
  EXPECT_FALSE(is_copied("12 ", "12 5.6")) << "the filesystem did not say when the file was made";
  EXPECT_TRUE(is_copied("12 5.7", "12 5.6"));
  EXPECT_TRUE(is_copied("past", "")) << "a peer proved it, and the filesystem says nothing";
}

}  // namespace
}  // namespace hansa::test
