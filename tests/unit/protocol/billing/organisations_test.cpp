// An organisation's balance and its budgets.
#include "hansa/types/rng.hpp"
#include "messages/billing.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

struct OwnBudgets : Companies {
  void divide(std::int64_t amount) {
    ASSERT_EQ(refusal_to(boss, SetOwnBudget{acme, "vision", true, std::vector{clerk.user}}), "none");
    ASSERT_EQ(refusal_to(boss, MoveMoney{acme, "main", "vision", yuan(amount), "m"}), "none");
  }
};

TEST_F(OwnBudgets, AJobWaitsUntilTheOperatorHasEnteredAPayment) {
  open(0);
  const auto id = run_as(clerk);
  crash_home();
  pass(15s);
  EXPECT_EQ(view(id).next.code, ReasonCode::next_top_up);
  EXPECT_EQ(refusal_to(boss, TopUp{acme, yuan(100), "bank 1"}), "billing_operators_only");
  must(home(), TopUp{acme, yuan(100), "bank 1"});
  EXPECT_TRUE(must(home(), TopUp{acme, yuan(100), "bank 1"}).repeated);
  EXPECT_EQ(refusal_of(home(), TopUp{acme, yuan(101), "bank 1"}), "reference_used");
  pass(20s);
  EXPECT_EQ(budget().balance, yuan(90));
}

TEST_F(OwnBudgets, AMemberPaysOnlyFromBudgetsThatItsOrganisationGrants) {
  open();
  divide(200);
  EXPECT_EQ(refusal_in(try_job(clerk, "away", "main")), "budget_not_granted");
  run_as(clerk, "away", "lab");
  run_as(boss, "home", "vision");
  EXPECT_EQ(view(run_as(other_boss, "away", acme + ":vision")).request->home->budget, rival + ":main");
  EXPECT_EQ(view(run_as(mei, "away", acme + ":vision")).request->home->budget, "lab");
  EXPECT_EQ(budget("vision").balance, yuan(180));
  must(home(), SetOwnBudget{acme, "main", false, std::vector<std::string>()});
  EXPECT_EQ(refusal_in(try_job(person(acme, '4', OrgRole::member), "away")), "budget_not_granted");
}

TEST_F(OwnBudgets, NoCallMakesMoneyOrTakesWhatIsSetAside) {
  open();
  divide(150);
  plan.duration = 90s;
  run_as(clerk);
  EXPECT_EQ(refusal_to(boss, MoveMoney{acme, "vision", "main", yuan(51), "a"}), "budget_lacks");
  EXPECT_EQ(refusal_to(boss, MoveMoney{acme, "main", "vision", yuan(-51), "a"}), "amount_out_of_range");
  EXPECT_EQ(refusal_to(boss, MoveMoney{acme, "main", "main", yuan(1), "a"}), "budget_same");
  EXPECT_EQ(refusal_to(boss, MoveMoney{acme, "lab", "main", yuan(1), "a"}), "budget_not_found");
  EXPECT_EQ(refusal_to(boss, MoveMoney{acme, "vision", "main", yuan(150), "m"}), "reference_used");
  for (const auto& caller : {clerk, other_boss, mei})
    EXPECT_EQ(refusal_to(caller, MoveMoney{acme, "main", "vision", yuan(1), "a"}), "billing_operators_only");
  EXPECT_EQ(refusal_of(home(), TopUp{acme, yuan(-851), "refund"}), "budget_lacks");
  EXPECT_EQ(refusal_of(home(), SetBudget{.name = acme + ":main", .monthly = yuan(5)}), "budget_of_organisation");
  for (const auto& caller : {clerk, other_boss, Caller{.user = "screen", .reads_only = true}})
    EXPECT_EQ(refusal_to(caller, ListBudgets{acme + ":main"}), "budget_not_found");
}

TEST_F(OwnBudgets, AMoveIsWholeAndCountsOnceWheneverTheSiteCrashes) {
  open();
  divide(1);
  Rng rng(1);
  for (int round = 2; round <= 20; ++round) {
    const MoveMoney move{acme, "main", "vision", yuan(1), std::to_string(round)};
    home().call(boss, billing_call(move), [](const ApiReply&) {});
    pass(Duration(rng.below(3000)));
    crash_home();
    EXPECT_EQ(budget().balance + budget("vision").balance, yuan(1000));
    must(home(), move);
    EXPECT_EQ(budget("vision").balance, yuan(round));
  }
}

TEST_F(OwnBudgets, ARestoredPlatformGetsPaymentsMovesAndPartsBack) {
  open(0);
  const auto id = add(voucher(30, 5));
  const auto backup = home().back_up();
  must(home(), TopUp{acme, yuan(1000), "first"});
  divide(300);
  run_as(clerk, "home");
  run_as(clerk, "away");
  auto later = voucher(10, 9);
  later.models = {"a100"};
  add(later);
  restore(home(), backup);
  pass(30s);
  EXPECT_EQ(budget().balance, yuan(700));
  EXPECT_EQ(budget("vision").balance, yuan(300 - 7 - 8));
  EXPECT_EQ(must(home(), ListVouchers{}).vouchers.size(), 2u);
  EXPECT_EQ(must(home(), ListVouchers{id}).vouchers.at(0).left, yuan(0));
}

TEST_F(OwnBudgets, ARestoreChangesNoPartThatAVoucherPaidOrDidNotPay) {
  open(0);
  const auto backup = home().back_up();
  must(home(), TopUp{acme, yuan(1000), "first"});
  divide(300);
  run_as(clerk, "away");
  const auto id = add(voucher(30, 100));
  run_as(clerk, "away");
  must(home(), WithdrawVoucher{id});
  add(voucher(80, 100));
  const auto balance = budget("vision").balance;
  const auto left = must(home(), ListVouchers{id}).vouchers.at(0).left;
  ASSERT_LT(left, yuan(100));
  restore(home(), backup);
  pass(60s);
  EXPECT_EQ(budget("vision").balance, balance);
  EXPECT_EQ(must(home(), ListVouchers{id}).vouchers.at(0).left, left);
}

}  // namespace
}  // namespace hansa::test
