// Charges that a host signs, and that no honest daemon writes.
#include <gtest/gtest.h>

#include "messages/health.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/billing/records/proof.hpp"
#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

// Site a has a budget of 100, and its jobs fit only at b. One has run for 0.20. A second runs, and can cost 4.00.
struct FalseCharges : Small {
  const FakeSignatures host_key{"b"};
  ChargeList list;
  Charge first, next;

  void SetUp() override {
    add("a", 1);
    add("b", 4);
    for (auto& each : federation.sites()) federation.start(*each);
    pass(std::chrono::seconds(5));
    const SetBudget budget{
        .name = "lab", .create = true, .members = std::vector<std::string>{"mei"}, .monthly = amount_of(100)};
    site(0).call({.user = "root", .is_operator = true}, billing_call(budget), [](const ApiReply&) {});
    const auto done = submit(0, request());
    pass(std::chrono::seconds(10));
    const auto running = submit(0, request());
    pass(std::chrono::seconds(2));
    const auto line = books(0).lists.of_job(site(0).name(), done).at(0).charge;
    const auto& reserved = *books(0).reservations.of_job(running).at(0);
    next = first = line.value;
    list = books(0).lists.at(first.id.list).list;
    next.id.number = 2;
    next.previous = host_key.hash(line.bytes);
    next.run = reserved.run;
    next.agreement = reserved.agreement;
  }
  void add(const std::string& name, std::uint32_t cores) {
    ControllerOptions options{.site = SiteName{name}};
    options.billing.currency = "CNY";
    options.labels.emplace_back(rentals_label);
    const Pool pool{.name = "cpu", .nodes = 1, .per_node = {.cores = cores}, .price_per_unit_hour = 36};
    federation.add({.controller = options, .pools = {pool}, .seed = cores});
  }
  void send(const Charge& charge, const FakeSignatures& key) {
    const auto bytes = billing::to_bytes(charge);
    const SignedCharge line{charge, bytes, key.sign(billing::charge_kind, bytes)};
    site(0).receive(list.host, Charges{.list = billing::to_bytes(list), .charges = {billing::to_bytes(line)}});
  }
  ChargeFault fault_of_next() {
    send(next, host_key);
    return books(0).lists.find(next.id).value().fault;
  }
  const Billing& books(std::size_t at) { return site(at).controller().books(); }
  std::string charged() { return format_amount(books(0).budgets.view(site(0).clock().both(), "lab").charged); }
  bool reports_fork(std::size_t at) {
    const auto reported = std::make_shared<bool>(false);
    site(at).call({.user = "root", .is_operator = true}, GetStatus{}, [reported](const ApiReply& reply) {
      for (const auto& problem : std::get<SiteStatus>(*reply).problems)
        *reported = *reported || problem.what.code == ReasonCode::charges_forked;
    });
    pass(std::chrono::seconds(1));
    return *reported;
  }
};

TEST_F(FalseCharges, MoreTimeAndUnitsThanAgreedCostOnlyWhatWasSetAside) {
  next.billed_time = Duration::max();
  next.billed_units *= 1'000;
  next.amount = amount_max;
  EXPECT_EQ(fault_of_next(), ChargeFault::beyond_terms);
  EXPECT_EQ(charged(), "4.20");
}

TEST_F(FalseCharges, AnotherPriceAndAnotherBudgetAreBookedAsAwarded) {
  next.agreement.budget = "other";
  next.agreement.terms.price.amount = amount_of(360);
  next.amount = amount_of(2);
  EXPECT_EQ(fault_of_next(), ChargeFault::beyond_terms);
  EXPECT_EQ(charged(), "0.40");
}

TEST_F(FalseCharges, NegativeFiguresDoNotFillABudget) {
  next.billed_time = -next.billed_time;
  next.amount = Amount{} - next.amount;
  EXPECT_EQ(fault_of_next(), ChargeFault::beyond_terms);
  EXPECT_EQ(charged(), "0.20");
}

TEST_F(FalseCharges, ASecondChargeOfARunIsNotBooked) {
  next.run = first.run;
  next.agreement = first.agreement;
  EXPECT_EQ(fault_of_next(), ChargeFault::charged_twice);
  EXPECT_EQ(charged(), "0.20");
}

TEST_F(FalseCharges, AnInventedRunOfAFormerStoreIsNotBooked) {
  next.run.job.store.bytes[0] ^= 1;
  EXPECT_EQ(fault_of_next(), ChargeFault::not_awarded);
  EXPECT_EQ(charged(), "0.20");
}

TEST_F(FalseCharges, ACorrectionRaisesARunNoFurtherThanItsTerms) {
  next.run = first.run;
  next.cause = ChargeCause::correction;
  next.corrects = first.id;
  next.amount = amount_of(50);
  EXPECT_EQ(fault_of_next(), ChargeFault::beyond_terms);
  EXPECT_EQ(charged(), "4.00");
}

TEST_F(FalseCharges, AChargeWithAnotherSignatureOrBehindAGapIsNotKept) {
  send(next, FakeSignatures("c"));
  ++next.id.number;
  send(next, host_key);
  EXPECT_EQ(books(0).lists.at(first.id.list).count, 1u);
  EXPECT_FALSE(reports_fork(0));
}

TEST_F(FalseCharges, ANumberUsedTwiceIsReportedAtBothSitesAndTheHostGoesOnInANewList) {
  next.amount = amount_of(0.1);
  federation.network().cut(list.host, list.origin);
  send(next, host_key);
  pass(std::chrono::seconds(10));
  federation.network().heal_all();
  pass(std::chrono::seconds(60));
  EXPECT_TRUE(reports_fork(0));
  EXPECT_TRUE(reports_fork(1));
  EXPECT_EQ(charged(), "0.30");

  const auto later = submit(0, request());
  pass(std::chrono::seconds(20));
  EXPECT_NE(books(0).lists.of_job(list.origin, later).at(0).charge.value.id.list, first.id.list);
  EXPECT_EQ(charged(), "0.50");
  EXPECT_TRUE(books(0).reservations.all().empty());
}

// Site a has rented the node of b for today.
struct RentedDay : FalseCharges {
  void SetUp() override {
    FalseCharges::SetUp();
    pass(std::chrono::minutes(1));
    operate(1, billing_call(OfferRental{site(0).name(), "cpu", 1, "today", 1, Amount{100}}));
    operate(0, billing_call(AcceptRental{"b-r1", "lab"}));
  }
  void operate(std::size_t at, const ApiCall& call) {
    site(at).call({.user = "root", .is_operator = true}, call, [](const ApiReply& reply) { EXPECT_TRUE(reply); });
    pass(std::chrono::seconds(10));
  }
  void end_the_day() {
    for (const auto& each : federation.sites()) each->clock().skip(std::chrono::days(1));
    pass(std::chrono::minutes(10));
  }
  void restore(const std::map<std::size_t, DiskImage>& backups) {
    for (const auto& [at, backup] : backups) federation.restore(site(at), backup);
    for (const auto& [at, backup] : backups) federation.start(site(at));
    pass(std::chrono::minutes(30));
  }
  std::vector<ChargeRow> lines_at_host() {
    std::vector<ChargeRow> lines;
    for (const auto& [id, rows] : site(1).disk().charges().lists()) {
      for (const auto& row : rows) {
        if (!row->charge.value.agreement.terms.rental.empty()) lines.push_back(*row);
      }
    }
    return lines;
  }
  std::vector<std::string> findings() { return RentalChecker(federation, federation.checker()).unrest(); }
};

TEST_F(RentedDay, TheCheckerNoticesASecondChargeThatTheHostKeeps) {
  end_the_day();
  ASSERT_EQ(findings(), std::vector<std::string>());
  auto second = lines_at_host().at(0);
  ++second.charge.value.id.number;
  auto disk = site(1).disk().load();
  disk.charges.put(std::make_shared<const ChargeRow>(second));
  federation.roll_back(site(1), disk);
  EXPECT_EQ(findings(), std::vector<std::string>{"money 13: a day of b-r1 has 2 charges at b"});
}

TEST_F(RentedDay, AHostWithdrawsItsSecondChargeWhenABackupBringsTheFirstBack) {
  pass(std::chrono::minutes(6));  // a restored host charges only the time before its backup
  const std::map<std::size_t, DiskImage> before{{0, site(0).back_up()}, {1, site(1).back_up()}};
  end_the_day();
  const auto with_first_charge = site(1).back_up();
  restore(before);
  restore({{1, with_first_charge}});
  EXPECT_EQ(lines_at_host().size(), 3u) << "two charges and a withdrawal";
  EXPECT_EQ(findings(), std::vector<std::string>());
}

}  // namespace
}  // namespace hansa::sim
