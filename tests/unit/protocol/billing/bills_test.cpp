// Closing, signing, objecting, correcting and paying.
#include "protocol/billing/records/proof.hpp"
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

struct BillRules : PayingSites {
  const sim::FakeSignatures anybody{"anybody"};

  std::string bill_of_one_job() {
    start();
    run(job_at("away"));
    return close_bill(away()).name;
  }
  Bill at(sim::SimSite& site, const std::string& name) { return must(site, ListBills{name}).bills.at(0).bill; }
};

TEST_F(BillRules, EachMonthThatHasEndedGetsOneBill) {
  start();
  for (int month = 0; month < 3; ++month) {
    away().clock().set_wall_error(month * 31 * 24h);
    run(job_at("away"));
  }
  const auto bills = must(away(), CloseBills{}).bills;
  ASSERT_EQ(bills.size(), 2u);
  EXPECT_EQ(bills[0].bill.text.value.until, bills[1].bill.text.value.from);
  EXPECT_EQ(bills[1].bill.text.value.origin_legal_name, "home Ltd");
  EXPECT_TRUE(must(away(), CloseBills{}).bills.empty());
  pass(5s);
  EXPECT_EQ(must(home(), ListBills{}).lists.at(0).unbilled, yuan(10));
}

TEST_F(BillRules, ActsMadeApartMergeAndASignedObjectionCannotBeLeftOut) {
  const auto name = bill_of_one_job();
  federation.network().cut(home().name(), away().name());
  must(home(), ObjectToCharge{name, 1, "the node was slow"});
  for (auto* site : {&home(), &away()}) must(*site, SignBill{name});
  federation.network().heal_all();
  pass(5s);
  auto bill = at(away(), name);
  ASSERT_EQ(bill.acts.size(), 3u);
  EXPECT_TRUE(bill == at(home(), name));
  EXPECT_TRUE(billing::is_authentic(bill, anybody));
  bill.acts.erase(bill.acts.begin());
  EXPECT_FALSE(billing::is_authentic(bill, anybody));
}

TEST_F(BillRules, EachSideDoesOnlyItsOwnPart) {
  const auto name = bill_of_one_job();
  EXPECT_EQ(refusal_of(home(), RecordPayment{name, {}, "r"}), "bill_other_side");
  EXPECT_EQ(refusal_of(home(), CorrectCharge{name, 1, yuan(-1), "why"}), "bill_other_side");
  EXPECT_EQ(refusal_of(away(), ObjectToCharge{name, 1, "why"}), "bill_other_side");
  EXPECT_EQ(refusal_of(home(), ObjectToCharge{name, 2, "why"}), "charge_not_in_bill");
}

TEST_F(BillRules, ACorrectionIsANewLineWithinTheTerms) {
  const auto name = bill_of_one_job();
  for (const int beyond : {-11, 91})
    EXPECT_EQ(refusal_of(away(), CorrectCharge{name, 1, yuan(beyond), "why"}), "amount_out_of_range");
  must(away(), CorrectCharge{name, 1, yuan(-4), "slow"});
  EXPECT_TRUE(must(away(), CorrectCharge{name, 1, yuan(-4), "slow"}).repeated);
  EXPECT_EQ(lab().charged, yuan(6));
  EXPECT_EQ(close_bill(away()).bill.text.value.sum, yuan(-4));
}

TEST_F(BillRules, AnIncreaseThatTheBudgetDoesNotCoverIsObjectedTo) {
  const auto name = bill_of_one_job();
  must(home(), AddToBudget{"lab", yuan(-985), "taken back"});
  must(away(), CorrectCharge{name, 1, yuan(20), "more"});
  EXPECT_EQ(lab().balance, yuan(0));
  EXPECT_EQ(billing::sum_of(at(away(), close_bill(away()).name), BillActKind::objection), yuan(15));
}

TEST_F(BillRules, APaymentFreesCredit) {
  limits->credit = yuan(105).millionths;
  const auto name = bill_of_one_job();
  const auto id = run(job_at("away"));
  EXPECT_EQ(to_text(view(id).reason), "Policy(away:credit)");
  must(away(), RecordPayment{name, {}, "transfer 1"});
  pass(60s);
  EXPECT_EQ(view(id).state, "COMPLETED");
}

TEST_F(BillRules, EitherRestoredSideGetsItsBillsBackAndBothFallSilent) {
  start();
  const auto of_home = home().back_up(), of_away = away().back_up();
  run(job_at("away"));
  const auto name = close_bill(away()).name;
  must(home(), SignBill{name});
  const auto bill = must(away(), RecordPayment{name, {}, "transfer 1"}).bills.at(0).bill;
  restore(away(), of_away);
  EXPECT_TRUE(at(away(), name) == bill);
  restore(home(), of_home);
  EXPECT_TRUE(at(home(), name) == bill);
  on_the_way = [](Message& message) {
    EXPECT_FALSE(std::holds_alternative<AskCharges>(message));
    return true;
  };
  pass(120s);
}

}  // namespace
}  // namespace hansa::test
