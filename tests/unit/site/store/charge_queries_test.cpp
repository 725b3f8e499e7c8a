// Charges in the journal: by key, by filter and as sums, also after a restore and among very many.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <iostream>

#include "hansa/ports/charge_reader.hpp"
#include "protocol/billing/records/codec.hpp"
#include "src/site/store/backup_file.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

struct StoredCharges : ::testing::Test {
  TemporaryFolder folder;
  std::unique_ptr<SqliteStore> store = *SqliteStore::open(folder.path(), sample_store());

  // Of 100 users at 7 hosts, 50,000 a month.
  static ChargeRow row_of(std::uint64_t number) {
    const Charge charge{.id = {.number = number},
                        .written = {static_cast<std::int64_t>(number)},
                        .run = sample_run_key(number),
                        .billed_units = 2 * one_million,
                        .billed_time = std::chrono::hours(1),
                        .energy = {.kwh = 1.5, .co2_kg = 0.25, .knows_co2 = true}};
    return {.charge = {charge, billing::to_bytes(charge)},
            .host = {"host" + std::to_string(number % 7)},
            .origin = {"home"},
            .month = static_cast<Month>(1 + number / 50'000),
            .user = "user" + std::to_string(number % 100),
            .booked = {{3}, "CNY"}};
  }
  void fill(std::uint64_t count) {
    std::vector<StoreRecord> records;
    for (std::uint64_t number = 1; number <= count; ++number) {
      records.emplace_back(PutCharge{std::make_shared<const ChargeRow>(row_of(number))});
      if (number % 5'000 != 0 && number != count) continue;
      ASSERT_TRUE(store->commit(std::exchange(records, {})).ok());
    }
  }
  const ChargeReader& read() const { return *store->charges(); }
  std::vector<std::uint64_t> all_pages(ChargeQuery query) const {
    std::vector<std::uint64_t> numbers;
    do {
      const auto page = read().find(query);
      for (const auto& row : page.rows) numbers.push_back(row.charge.value.id.number);
      query.cursor = page.next;
    } while (query.cursor != 0);
    return numbers;
  }
};

TEST_F(StoredCharges, AreFoundByListJobUserAndTime) {
  using Numbers = std::vector<std::uint64_t>;
  fill(300);
  EXPECT_TRUE(read().range({.number = 299}, 5) == (std::vector{row_of(299), row_of(300)}));
  EXPECT_TRUE(read().of_job({{"home"}, 7}) == std::vector{row_of(7)});
  EXPECT_EQ(all_pages({.filter = {.user = "user5"}, .limit = 2}), (Numbers{5, 105, 205}));
  EXPECT_EQ(all_pages({.from = {10}, .until = {13}, .newest_first = true, .limit = 1}), (Numbers{12, 11, 10}));
  EXPECT_EQ(all_pages({.job = JobName{{"home"}, 7}}), Numbers{7});
  EXPECT_EQ(all_pages({.filter = {.user = "user5"}, .job = JobName{{"home"}, 7}}), Numbers{});
}

TEST_F(StoredCharges, SumsKeepCurrenciesApartAndLeaveSealedCopiesOut) {
  fill(2);
  auto euros = row_of(3), sealed = row_of(4);
  euros.booked.currency = "EUR";
  sealed.kind = ListKind::sealed;
  for (const auto& row : {euros, sealed})
    ASSERT_TRUE(store->commit(std::vector<StoreRecord>{PutCharge{std::make_shared<const ChargeRow>(row)}}).ok());
  const auto sums = read().usage({}, {});
  ASSERT_EQ(sums.size(), 2u);
  EXPECT_EQ(format_money(sums[0].booked), "0.000006 CNY");
  EXPECT_EQ(sums[0].billed_unit_hours, 4);
  EXPECT_EQ(sums[0].kwh, 3);
  EXPECT_EQ(sums[0].co2_kg, 0.5);
  EXPECT_EQ(all_pages({}).size(), 3u);
}

TEST_F(StoredCharges, AreInABackupAndOutliveItsRestore) {
  fill(3);
  const TemporaryFolder other;
  ASSERT_TRUE(write_backup(folder.path(), {}, {1}, other / "backup").ok());
  ASSERT_TRUE(unpack_journal(other / "backup", other.path()).ok());
  const auto restored = *SqliteStore::open(other.path(), sample_store());
  ASSERT_TRUE(restored->become_restored(StoreId{{9}}, JobFiles::lost).ok());
  EXPECT_TRUE(restored->charges()->find({}).rows == read().find({}).rows);
  EXPECT_EQ(restored->charges()->usage({}, {}).at(0).runs, 3u);
}

// ./dev long charges asks for a million, and shows the times.
TEST_F(StoredCharges, ManyAddUpAfterARestart) {
  const char* wanted = std::getenv("HANSA_CHARGES");
  const std::uint64_t count = wanted == nullptr ? 1'000 : std::stoull(wanted);
  const auto timed = [](const char* what, const auto& step) {
    const auto began = std::chrono::steady_clock::now();
    step();
    std::cout << what << ": " << (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(1) << " ms\n";
  };
  const auto start = [this] {
    store = *SqliteStore::open(folder.path(), sample_store());
    EXPECT_TRUE(store->load().ok());
  };
  store.reset();
  timed("start without charges", start);
  timed("writing", [&] { fill(count); });
  store.reset();
  timed("start", start);
  timed("usage by user", [&] { EXPECT_EQ(read().usage({}, {.user = true}).at(0).runs, count / 100); });
  timed("one job", [&] { EXPECT_EQ(all_pages({.job = JobName{{"home"}, count / 2}}).size(), 1u); });
  timed("a user without charges", [&] { EXPECT_TRUE(all_pages({.filter = {.user = "new"}}).empty()); });
}

}  // namespace
}  // namespace hansa::test
