// Each owner settles with its own centre, and centres with each other.
#include <gtest/gtest.h>

#include "protocol/billing/records/proof.hpp"
#include "tests/sim/centres/regional.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;

class GivesCredit final : public Policy {
 public:
  explicit GivesCredit(double limit) : limit_(amount_of(limit)) {}
  std::optional<std::int64_t> credit_limit(const SiteName& /*origin*/) const override { return limit_.millionths; }

 private:
  Amount limit_;
};

// A run of 25 s costs 1.00 at its host, and can cost 4.00.
struct CentreBooks : Regional {
  void SetUp() override {
    plan.duration = seconds(25);
    found(Layout::two_regions);
  }
  std::vector<std::string> along_the_way() {
    return {booked("centre-1a", "centre-1a", "gansu"), booked("centre-0a", "centre-0a", "centre-1a"),
            booked("suzhou", "suzhou", "centre-0a")};
  }
  void order(const std::string& at, const auto& call) {
    named(at).call(an_operator, billing_call(call),
                   [](const ApiReply& reply) { EXPECT_TRUE(reply) << reply.error().text; });
    pass(seconds(5));
  }
  const Bill& bill_of(const std::string& host, const std::string& at) {
    const auto& bills = named(at).controller().books().bills.all();
    return std::ranges::find(bills, host, [](const auto& each) { return each.second.text.value.list.host.value; })
        ->second;
  }
  std::string close_bill(const std::string& host) {
    order(host, CloseBills{.until = named(host).clock().both().wall});
    return billing::name_of(bill_of(host, host), FakeSignatures(host));
  }
};

TEST_F(CentreBooks, EachCentreAddsItsMarginToTheCharge) {
  submit(0, request());
  expect_rest();
  EXPECT_EQ(along_the_way(), (std::vector<std::string>{"1.00", "1.10", "1.21"}));
  EXPECT_EQ(booked("suzhou", "suzhou", "gansu"), "0.00");
}

TEST_F(CentreBooks, TheCentresSignABillBetweenThem) {
  submit(0, request());
  expect_rest();
  order("centre-0a", SignBill{close_bill("centre-1a")});
  const auto& bill = bill_of("centre-1a", "centre-1a");
  EXPECT_EQ(bill, bill_of("centre-1a", "centre-0a"));
  EXPECT_EQ(format_amount(bill.text.value.sum), "1.10");
  EXPECT_TRUE(std::ranges::contains(bill.acts, BillActKind::signature, [](const auto& act) { return act.value.kind; }));
}

TEST_F(CentreBooks, AHostsCorrectionReachesTheOriginWithTheMargins) {
  submit(0, request());
  expect_rest();
  order("gansu", CorrectCharge{close_bill("gansu"), 1, Amount{-500'000}, "a slow node at gansu"});
  expect_rest();
  EXPECT_EQ(along_the_way(), (std::vector<std::string>{"0.50", "0.55", "0.605"}));
}

TEST_F(CentreBooks, ACentrePassesNothingOnBeyondTheCreditThatItGives) {
  named("centre-1a").set_policy(std::make_shared<GivesCredit>(5));
  const auto first = submit(0, request());
  const auto second = submit(0, request());
  pass(seconds(120));
  EXPECT_TRUE(completed(0, first));
  EXPECT_FALSE(completed(0, second));
  order("centre-1a", RecordPayment{.bill = close_bill("centre-1a"), .reference = "R1"});
  expect_rest();
  EXPECT_TRUE(completed(0, second));
}

TEST_F(CentreBooks, ABudgetCoversTheMarginsOrTheJobWaits) {
  order("suzhou", SetBudget{.name = "lab", .create = true, .members = {{"mei"}}, .monthly = amount_of(4.5)});
  ask_for(0, request());
  pass(seconds(60));
  EXPECT_EQ(seen("passages"), 0U);
  order("suzhou", AddToBudget{"lab", amount_of(0.5), "R1"});
  ask_for(0, request());
  pass(seconds(90));
  EXPECT_EQ(seen("runs through 2 centres"), 1U);
}

}  // namespace
}  // namespace hansa::sim
