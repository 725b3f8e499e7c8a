#include "src/site/store/platform_store.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace hansa::platform {
namespace {

constexpr const char* notes_table = "CREATE TABLE notes (text TEXT UNIQUE)";

class PlatformStores : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(store_->migrate("notes", {notes_table}).ok()); }

  Status add(const std::string& text, const Status& result = success()) {
    return store_->transact([&](Transaction& db) {
      db.run("INSERT INTO notes VALUES (?)", {text});
      return result;
    });
  }
  std::string notes() {
    return *store_->transact(
        [](Transaction& db) { return Result(db.rows("SELECT group_concat(text) FROM notes").at(0).text(0)); });
  }

  test::TemporaryFolder folder_;
  std::unique_ptr<PlatformStore> store_ = *PlatformStore::open(folder_ / "db");
};

TEST_F(PlatformStores, AnErrorUndoesItsOwnTransactionAndThoseWithin) {
  EXPECT_TRUE(store_->transact([&](Transaction&) { return add("a", refusal("no")) ? success() : add("b"); }).ok());
  EXPECT_FALSE(store_->transact([&](Transaction&) { return add("c") ? refusal("no") : success(); }).ok());
  EXPECT_EQ(notes(), "b");
}

TEST_F(PlatformStores, AFailedStatementUndoesEverythingEvenIfNobodyLooks) {
  const auto done = store_->transact([&](Transaction&) {
    for (const auto* text : {"a", "a", "b"}) static_cast<void>(add(text));
    return success();
  });
  EXPECT_FALSE(done.ok());
  EXPECT_TRUE(add("c").ok());
  EXPECT_EQ(notes(), "c");
}

TEST_F(PlatformStores, EachMigrationRunsOnceAndANewerFileIsRefused) {
  for (int i = 0; i < 2; ++i)
    EXPECT_TRUE(store_->migrate("notes", {notes_table, "INSERT INTO notes VALUES ('a')"}).ok());
  EXPECT_EQ(notes(), "a");
  EXPECT_EQ(store_->migrate("notes", {notes_table}).error().kind, ErrorKind::refused);
}

TEST_F(PlatformStores, OnlyTheOwnerReadsTheFile) {
  EXPECT_EQ(std::filesystem::status(folder_ / "db").permissions(), std::filesystem::perms{0600});
}

TEST_F(PlatformStores, ADamagedFileIsRefused) {
  std::ofstream(folder_ / "damaged") << std::string(4'096, 'x');
  EXPECT_EQ(PlatformStore::open(folder_ / "damaged").error().kind, ErrorKind::corrupt);
}

}  // namespace
}  // namespace hansa::platform
