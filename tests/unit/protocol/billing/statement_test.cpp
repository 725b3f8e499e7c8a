// Statements over several months, from a real journal.
#include "src/api/bills/statement.hpp"

#include <nlohmann/json.hpp>

#include "protocol/billing/records/codec.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

TEST(Statement, EachMonthOpensAsTheLastClosedAndItsCentsAddUp) {
  constexpr Month december = 2026 * 12 + 11;
  const billing::Customer customer{{"home"}, "aaaaaaaa", "Acme", {}};
  BillingReport report{
      .utc_offset_minutes = 480, .budgets = std::vector<BudgetView>(1), .vouchers = std::vector<VoucherView>(1)};
  const auto midnight = start_of_month(december + 1, 480);
  report.budgets[0].entries = {{.amount = yuan(100), .at = {midnight.unix_ms - 1}},
                               {.amount = yuan(7), .at = midnight}};
  report.vouchers[0].record.booked = {{december, {5'005'000}}, {december + 1, {5'000}}};
  std::vector<StoreRecord> records;
  for (std::uint64_t number = 1; number <= 1002; ++number) {
    const Charge charge{.id = {.number = number}, .ended = {midnight.unix_ms - static_cast<std::int64_t>(number)}};
    const ChargeRow row{.charge = {charge, billing::to_bytes(charge)},
                        .origin = customer.site,
                        .month = number <= 1001 ? december : december + 1,
                        .user = Companies::person(customer.id, '1', OrgRole::member).user,
                        .booked = {{10'000}},
                        .subsidy = {"v", 2026, {5'000}}};
    records.emplace_back(PutCharge{std::make_shared<const ChargeRow>(row)});
  }
  TemporaryFolder folder;
  const std::unique_ptr<SqliteStore> store = *SqliteStore::open(folder.path(), StoreId{{1}});
  ASSERT_TRUE(store->commit(std::move(records)).ok());
  const auto figures_of = [&](Month month) {
    const auto statement = billing::statement_json(customer, report, month, *store->charges());
    std::string text;
    for (const auto* field : {"opening", "topped_up", "total", "voucher_total", "own_total", "closing"})
      text += statement.at(field).get<std::string>() + " ";
    return text + statement.at("charges_left_out").dump();
  };
  EXPECT_EQ(figures_of(december), "0.00 100.00 10.01 5.01 5.00 94.995 1");
  EXPECT_EQ(figures_of(december + 1), "94.995 7.00 0.01 0.01 0.00 101.99 0");
  const auto lines = billing::statement_json(customer, report, december, *store->charges()).at("charges");
  EXPECT_EQ(lines.front().at("number").get<int>(), 1001) << "it was booked last, and ended first";
  const auto csv = billing::statement_csv(customer, report, december, *store->charges());
  EXPECT_EQ(std::count(csv.begin(), csv.end(), '\n'), 1001 + 4);
}

struct CountedCharges final : ChargeReader {
  explicit CountedCharges(const ChargeReader& journal) : all(journal) {}
  std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const override {
    return all.range(first, count);
  }
  std::vector<ChargeRow> of_job(const JobName& job) const override { return all.of_job(job); }
  std::vector<UsageSum> usage(const ChargeFilter& filter, const UsageGroups& by) const override {
    return all.usage(filter, by);
  }
  ChargePage find(const ChargeQuery& query) const override {
    auto page = all.find(query);
    rows_read += page.rows.size();
    return page;
  }

  const ChargeReader& all;
  mutable std::size_t rows_read = 0;
};

TEST(Statement, OfEarlierMonthsItReadsOnlyTheLateLines) {
  constexpr Month march = 2027 * 12 + 2;
  const billing::Customer customer{{"home"}, "aaaaaaaa", "Acme", {}};
  BillingReport report;
  report.closings = {{customer.id, march, {}}, {customer.id, march + 1, {}}};
  std::vector<StoreRecord> records;
  for (std::uint64_t number = 1; number <= 100; ++number) {
    const Charge charge{.id = {.number = number}, .written = start_of_month(march, 0)};
    const ChargeRow row{.charge = {charge, billing::to_bytes(charge)},
                        .origin = customer.site,
                        .month = march,
                        .user = Companies::person(customer.id, '1', OrgRole::member).user,
                        .booked = {yuan(1)},
                        .late_month = number <= 2 ? march + static_cast<Month>(number) : 0};
    records.emplace_back(PutCharge{std::make_shared<const ChargeRow>(row)});
  }
  TemporaryFolder folder;
  const std::unique_ptr<SqliteStore> store = *SqliteStore::open(folder.path(), StoreId{{1}});
  ASSERT_TRUE(store->commit(std::move(records)).ok());
  const CountedCharges charges(*store->charges());
  std::string balances;
  for (const auto month : {march + 1, march + 2, march + 3}) {
    const auto statement = billing::statement_json(customer, report, month, charges);
    for (const auto* field : {"opening", "closing"}) balances += statement.at(field).get<std::string>() + " ";
  }
  EXPECT_EQ(balances, "-98.00 -99.00 -99.00 -100.00 -100.00 -100.00 ");
  EXPECT_LT(charges.rows_read, 10u);
}

}  // namespace
}  // namespace hansa::test
