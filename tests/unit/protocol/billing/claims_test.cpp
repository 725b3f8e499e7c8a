// What a city finds in the claim of a platform that lies, and signs what it likes.
#include <gmock/gmock.h>

#include "hansa/types/rng.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/proof.hpp"
#include "src/api/bills/claim_file.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

using billing::Claim;
using testing::HasSubstr;

// Two runs of 10 CNY, of which a voucher pays 3 and 2. Their bill has a run of the rival too.
struct Claims : Companies {
  Claim honest;
  SignedCharge of_rival;
  BillView bill;

  void SetUp() override {
    open();
    add(voucher(30, 5));
    must(home(), TopUp{rival, yuan(100), "first"});
    honest = {.voucher = billing::sign_voucher(voucher(30, 5), city),
              .first_month = this_month(),
              .last_month = this_month()};
    for (int count = 0; count < 2; ++count) {
      const auto row = charges(home(), run_as(boss)).at(0);
      honest.runs.push_back({{row.charge, row.subsidy.amount}});
    }
    of_rival = charges(home(), run_as(other_boss)).at(0).charge;
    bill = close_bill(away());
    sign_at(away());
  }
  void sign_at(sim::SimSite& site) { honest.bills[{bill.list, 1}] = must(site, SignBill{bill.name}).bills.at(0).bill; }

  std::string verdict_on(const std::vector<Claim>& claims) const {
    billing::ClaimCheck check(city.identity(), {away_key.identity()}, city);
    for (const auto& each : claims) {
      const auto read = billing::read_claim_file(billing::claim_file(each, home_key), city);
      if (const auto valid = read ? check.add(*read) : read.error(); !valid) return valid.error().text;
    }
    return check.verdict().at(0);
  }
  std::string verdict_after(const std::function<void(Claim&)>& change) const {
    auto claim = honest;
    change(claim);
    return verdict_on({claim});
  }
  static void sign_again(SignedCharge& charge, const Signatures& key) {
    charge.bytes = billing::to_bytes(charge.value);
    charge.signature = key.sign(billing::charge_kind, charge.bytes);
  }
};

TEST_F(Claims, ARunCountsOnceBothOwnersHaveSignedItsBill) {
  EXPECT_THAT(verdict_on({honest}), HasSubstr("no bill that two owners"));
  sign_at(home());
  EXPECT_THAT(verdict_on({honest}), HasSubstr("valid: total 5.00 CNY"));
}

TEST_F(Claims, ARunThatThePlatformObjectsToDoesNotCount) {
  must(home(), ObjectToCharge{bill.name, 2, "it failed"});
  sign_at(home());
  EXPECT_THAT(verdict_on({honest}), HasSubstr("line 2: it is objected to"));
}

TEST_F(Claims, ARefundThatReturnedBeforeItsRunIsClaimedWithIt) {
  add(voucher(50, 100));
  const auto id = run_as(boss, "home");
  must(home(), RefundCharge{{home().name(), id.number}, yuan(4), "slow"});
  std::vector<StoreRecord> records;
  for (const auto line : {1u, 0u})
    records.emplace_back(PutCharge{std::make_shared<const ChargeRow>(charges(home(), id).at(line))});
  TemporaryFolder folder;
  const std::unique_ptr<SqliteStore> store = *SqliteStore::open(folder.path(), StoreId{{1}});
  ASSERT_TRUE(store->commit(std::move(records)).ok());
  honest.voucher = billing::sign_voucher(voucher(50, 100), city);
  honest.runs.clear();
  EXPECT_EQ(billing::make_claim(honest, home().name(), {}, *store->charges(), home_key)->sum(false), yuan(3));
}

TEST_F(Claims, DoubledForeignAndExcessiveLinesFail) {
  sign_at(home());
  EXPECT_THAT(verdict_after([](Claim& c) { c.runs[0] = c.runs[1]; }), HasSubstr("claimed twice"));
  EXPECT_THAT(verdict_after([&](Claim& c) { c.runs[0][0].charge = of_rival; }), HasSubstr("another organisation"));
  EXPECT_THAT(verdict_after([](Claim& c) { c.runs[0][0].part += {1}; }), HasSubstr("percentage allows 3.00"));
  EXPECT_THAT(verdict_after([](Claim& c) { c.runs[1][0].part += {1}; }), HasSubstr("passes the cap"));
  EXPECT_THAT(verdict_after([](Claim& c) { c.bills.clear(); }), HasSubstr("no bill"));
}

TEST_F(Claims, ChecksHoldAcrossClaimsAndVouchers) {
  sign_at(home());
  auto first = honest, second = honest;
  first.runs.pop_back();
  second.runs = {{{honest.runs[1][0].charge, yuan(3)}}};
  EXPECT_THAT(verdict_on({first, second}), HasSubstr("passes the cap"));
  auto text = voucher(40, 100);
  second.voucher = billing::sign_voucher(text, city);
  EXPECT_THAT(verdict_on({honest, second}), HasSubstr("claimed twice"));
  text.models = {"a100"};
  second.voucher = billing::sign_voucher(text, city);
  EXPECT_THAT(verdict_on({second}), HasSubstr("does not cover"));
  text.city_key = home_key.identity();
  second.voucher = billing::sign_voucher(text, home_key);
  EXPECT_THAT(verdict_on({second}), HasSubstr("another city"));
}

TEST_F(Claims, NeitherOwnerAloneCanGiveARunToAnotherOrganisation) {
  sign_at(home());
  auto& charge = honest.runs[0][0].charge = of_rival;
  charge.value.agreement.budget = acme + ":main";
  sign_again(charge, home_key);
  EXPECT_THAT(verdict_on({honest}), HasSubstr("not as it was signed"));
  sign_again(charge, away_key);
  EXPECT_THAT(verdict_on({honest}), HasSubstr("did not award it"));
}

TEST_F(Claims, AFileWithAnyByteChangedIsRefusedOrSaysTheSame) {
  sign_at(home());
  const auto file = billing::claim_file(honest, home_key);
  constexpr std::string_view marks = "0179af\"\\{}[]:, -\xff";
  Rng rng(1);
  for (int round = 0; round < 300; ++round) {
    auto changed = file;
    changed[rng.below(file.size())] = marks[rng.below(marks.size())];
    const auto read = billing::read_claim_file(changed, city);
    EXPECT_TRUE(!read || billing::claim_file(*read, home_key) == file) << changed;
  }
}

}  // namespace
}  // namespace hansa::test
