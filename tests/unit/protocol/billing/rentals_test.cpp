// `home` rents two of the four nodes of `away`. A day of their eight cores costs 192 CNY.
#include <gmock/gmock.h>

#include "protocol/billing/billing.hpp"
#include "src/api/bills/claim_file.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

struct LendsAll final : Policy {
  bool lends() const override { return true; }
  std::optional<LendTerms> lending_in(const Pool&, const LoanWish& wish) const override {
    return wish.holds() ? std::optional(LendTerms{.loan = {.by_time = true, .notice = 20s}}) : std::nullopt;
  }
};

struct Renting : Companies {
  const Caller li{.user = "li"};
  OfferRental offer{{"home"}, "cpu", 2, "tomorrow", 3, yuan(1)};

  void SetUp() override {
    for (auto* site : {&home_options, &away_options}) site->controller.labels.emplace_back(rentals_label);
    start();
    skip_to(12h);
  }
  // The next time that the clocks show so long after midnight.
  void skip_to(Duration time) {
    const Duration shown = std::chrono::milliseconds(home().clock().both().wall.unix_ms) % 24h;
    for (auto& site : federation.sites()) site->clock().skip((time - shown + 24h) % 24h);
    pass(5s);
  }
  void rent() {
    const auto name = must(away(), offer).rentals.at(0).contract.offer.value.day.rental;
    pass(1s);
    must(home(), AcceptRental{name, "lab"});
    pass(1s);
  }
  void rent_and_begin() {
    rent();
    skip_to(0h);
  }
  RentalView rental(sim::SimSite& site) { return must(site, ListRentals{"away-r1"}).rentals.at(0); }
  static JobRequest on_nodes(std::uint32_t nodes, Duration limit = 100s, const std::string& user = "mei") {
    return {.name = "job", .user = user, .resources = {.nodes = nodes, .per_node = {.cores = 4}, .time_limit = limit}};
  }
  static JobRequest named(JobRequest request) {
    request.home.edit().options.edit().repeated = {{"reservation", "away-r1"}};
    return request;
  }
  JobId submit_other(JobRequest request) {
    request.user = "li";
    request.wishes.sites = {away().name()};
    const auto id = as<Submitted>(try_submit(li, request)).jobs.at(0);
    pass(2s);
    return id;
  }
  const RunRecord& first_run(const JobId& id) { return away().disk().runs().at({id, {1}}); }
};

TEST_F(Renting, TheWholeSumIsSetAsideAndEachDayIsChargedAtItsEnd) {
  rent_and_begin();
  EXPECT_EQ(lab().set_aside, yuan(576));
  EXPECT_EQ(must(away(), ListBills{}).credits.at(0).live, yuan(576));
  skip_to(0h);
  EXPECT_EQ(lab().charged, yuan(192));
  for (int day = 0; day < 3; ++day) skip_to(0h);
  EXPECT_EQ(lab().charged, yuan(576));
  EXPECT_EQ(lab().set_aside, yuan(0));
  EXPECT_EQ(rental(home()).state, RentalState::ended);
  EXPECT_EQ(close_bill(away()).bill.text.value.sum, yuan(576));
}

TEST_F(Renting, ACompanysDaysAreAmongItsChargesAndItsVoucherPaysItsPart) {
  must(home(), SetCity{{.key = city.identity(), .name = "Suzhou"}});
  must(home(), TopUp{acme, yuan(600), "first"});
  add(voucher(50, 1000));
  must(away(), offer);
  const auto job = must(home(), AcceptRental{.name = "away-r1", .organisation = acme}).rentals.at(0).job;
  for (int day = 0; day < 2; ++day) skip_to(0h);
  EXPECT_EQ(organisation_id_of(charges(home(), {.number = job, .task = 1}).at(0).user), acme);
  EXPECT_EQ(budget().charged, yuan(96));
  EXPECT_EQ(budget().set_aside, yuan(192));
}

TEST_F(Renting, HoursBeforeTheContractAndHoursOfADrainedHostAreFree) {
  offer.from = "today";
  rent();
  skip_to(18h);
  ASSERT_TRUE(ask(away(), root, ActOnSite{SiteAct::drain}).ok());
  skip_to(0h);
  EXPECT_NEAR(lab().charged.millionths, yuan(48).millionths, 50'000);
}

TEST_F(Renting, ANodeOfADrainedHostIsChargedWhileItRunsTheRentersJob) {
  plan.duration = 40h;
  rent_and_begin();
  submit(on_nodes(1, 50h));
  pass(5s);
  ASSERT_TRUE(ask(away(), root, ActOnSite{SiteAct::drain}).ok());
  skip_to(0h);
  EXPECT_NEAR(lab().charged.millionths, yuan(96).millionths, 50'000);
}

TEST_F(Renting, HoursWithoutTheHostsDaemonAreFreeAlsoIfItStoppedBeforeTheFirstDay) {
  rent();
  federation.crash(away(), &sim::SimSite::crash);
  skip_to(0h);
  skip_to(18h);
  federation.start(away());
  pass(5s);
  skip_to(0h);
  EXPECT_NEAR(lab().charged.millionths, yuan(48).millionths, 50'000);
}

TEST_F(Renting, ANodeWhoseJobOutlivesTheDaemonIsCharged) {
  plan.duration = 60h;
  rent_and_begin();
  submit(on_nodes(1, 70h));
  pass(5s);
  skip_to(0h);
  EXPECT_EQ(lab().charged, yuan(192));
  federation.crash(away(), &sim::SimSite::crash);
  skip_to(0h);
  federation.start(away());
  pass(1min);
  EXPECT_NEAR(lab().charged.millionths, yuan(192 + 96).millionths, 500'000);
}

// 1 CNY pays for 450 s of the two nodes.
struct RentingWithAShortOutage : Renting {
  // The host stops between two of its records that it runs, and is away for 90 s.
  double seconds_not_charged(bool says_goodbye) {
    rent_and_begin();
    skip_to(12h);
    pass(45s);
    if (says_goodbye) away().say_goodbye();
    pass(1s);
    federation.crash(away(), &sim::SimSite::crash);
    pass(89s);
    federation.start(away());
    pass(5s);
    skip_to(0h);
    return static_cast<double>((yuan(192) - lab().charged).millionths) / 1e6 * 450;
  }
};

TEST_F(RentingWithAShortOutage, AnOrderlyStopIsFreeForExactlyItsTime) {
  EXPECT_NEAR(seconds_not_charged(true), 90, 3);
}

TEST_F(RentingWithAShortOutage, ACrashIsFreeFromTheLastMinuteBeforeIt) {
  EXPECT_NEAR(seconds_not_charged(false), 90 + 30, 30);
}

// The offer has the last day of the month of its acceptance, and two days of the next.
struct RentingTwoMonths : Renting {
  Month first = 0;

  void SetUp() override {
    Renting::SetUp();
    first = this_month();
    offer.from = billing::format_day({start_of_month(first + 1, 0).unix_ms - 1}, 0);
  }
  void pass_all_days() {
    for (auto& site : federation.sites()) site->clock().skip(24h * 35);
    pass(1min);
  }
  std::vector<Month> months_at(sim::SimSite& site) {
    std::vector<Month> months;
    for (const std::int32_t day : {1, 2, 3})
      months.push_back(charges(site, {.number = rental(site).job, .task = day}).at(0).month - first);
    return months;
  }
};

TEST_F(RentingTwoMonths, EachDayIsBookedInItsOwnMonthAtBothSitesAlsoAfterTheirRestores) {
  const auto of_home = home().back_up(), of_away = away().back_up();
  rent();
  pass_all_days();
  for (auto* site : {&home(), &away()}) {
    EXPECT_THAT(months_at(*site), ::testing::ElementsAre(0, 1, 1));
    EXPECT_EQ(lab().charged_this_month, yuan(384));
    restore(*site, site == &home() ? of_home : of_away);
    EXPECT_THAT(months_at(*site), ::testing::ElementsAre(0, 1, 1));
  }
  EXPECT_EQ(lab().set_aside, yuan(0));
}

TEST_F(RentingTwoMonths, AVoucherPaysOnlyForDaysOfItsMonthsAndTheCityAcceptsTheirClaim) {
  must(home(), SetCity{{.key = city.identity(), .name = "Suzhou"}});
  must(home(), TopUp{acme, yuan(600), "first"});
  auto text = voucher(50, 1000);
  text.first_month = text.last_month = first + 1;
  add(text);
  must(away(), offer);
  must(home(), AcceptRental{.name = "away-r1", .organisation = acme});
  pass(1s);
  pass_all_days();
  EXPECT_EQ(budget().charged, yuan(192 + 96 + 96));
  const auto bill = close_bill(away());
  must(away(), SignBill{bill.name});
  billing::Claim claim{.voucher = billing::sign_voucher(text, city), .first_month = first + 1, .last_month = first + 1};
  claim.bills[{bill.list, 1}] = must(home(), SignBill{bill.name}).bills.at(0).bill;
  const auto may_claim = [&](std::int32_t day) {
    claim.runs = {
        {{charges(home(), {.number = rental(home()).job, .task = day}).at(0).charge, yuan(96), {}, first + 1}}};
    const auto read = billing::read_claim_file(billing::claim_file(claim, home_key), city);
    return billing::ClaimCheck(city.identity(), {}, city).add(read.value()).ok();
  };
  EXPECT_TRUE(may_claim(2));
  EXPECT_FALSE(may_claim(1));
}

TEST_F(RentingTwoMonths, ARentalThatAnEarlierReleaseHasStoredKeepsTheMonthOfItsAcceptance) {
  rent();
  for (auto* site : {&home(), &away()}) {
    auto backup = site->back_up();
    for (auto& [name, bytes] : backup.documents) {
      if (name.starts_with(billing::rental_table.prefix))
        bytes = billing::to_bytes(billing::Rental{billing::from_bytes<billing::Rental>(bytes)->contract});
      if (!name.starts_with(billing::reservation_table.prefix)) continue;
      auto reservation = billing::from_bytes<billing::Reservation>(bytes).value();
      reservation.day_month = 0;
      bytes = billing::to_bytes(reservation);
    }
    restore(*site, backup);
  }
  pass_all_days();
  for (auto* site : {&home(), &away()}) EXPECT_THAT(months_at(*site), ::testing::ElementsAre(0, 0, 0));
}

TEST_F(RentingTwoMonths, ThisMonthsAllowanceCoversNoDayOfTheNext) {
  must(home(), AddToBudget{"lab", yuan(-1000), "taken back"});
  must(home(), SetBudget{.name = "lab", .monthly = yuan(1000)});
  offer.from = billing::format_day(start_of_month(first + 1, 0), 0);
  rent();
  EXPECT_EQ(lab().set_aside, yuan(576));
  must(away(), offer);
  EXPECT_EQ(refusal_of(home(), AcceptRental{"away-r2", "lab"}), "rental_not_covered");
}

TEST_F(Renting, TheBudgetsJobsQueueThereByThemselvesAndCostNothing) {
  rent_and_begin();
  const auto first = submit(on_nodes(2));
  auto second = on_nodes(2);
  second.wishes.sites = {away().name()};
  const auto id = submit(second);
  pass(30s);
  EXPECT_GE(first_run(id).outcome->started, first_run(first).outcome->ended);
  EXPECT_EQ(charges(home(), id).at(0).charge.value.agreement.terms.rental, "away-r1");
  EXPECT_EQ(lab().charged, yuan(0));
  for (auto* site : {&home(), &away()}) EXPECT_NEAR(rental(*site).unit_hours_used, 8 * 20 / 3600.0, 0.001);
}

TEST_F(Renting, AJobLeavesTheirQueueAndPaysOnlyIfItNamesFastestAlsoAfterARestart) {
  plan.duration = 1h;
  rent_and_begin();
  submit(on_nodes(2, 2h));
  auto request = on_nodes(1);
  const auto stays = submit(request);
  pass(1min);
  crash_home();
  request.wishes.names_fastest = true;
  must(home(), AddToBudget{"lab", yuan(1000), "second"});
  const auto hurries = submit(request);
  pass(5min);
  EXPECT_EQ(charges(home(), hurries).back().host, home().name());
  EXPECT_TRUE(charges(home(), stays).empty());
}

TEST_F(Renting, AJobWhoseTurnWouldComeAfterTheEndRunsElsewhere) {
  plan.duration = 1h;
  offer.days = 1;
  rent_and_begin();
  must(home(), AddToBudget{"lab", yuan(20'000), "second"});
  skip_to(22h + 50min);
  submit(on_nodes(2, 1h));
  const auto id = submit(on_nodes(1, 1h));
  pass(1min);
  EXPECT_TRUE(home().disk().runs().contains({id, {2}}));
}

TEST_F(Renting, AnArrayThatNamesTheRentalWaitsForItsFirstDay) {
  rent();
  ASSERT_TRUE(ask(home(), mei, SubmitJobs{{{.request = named(on_nodes(1)), .array = {{1, 2, 3, 4, 5}}}}}).ok());
  pass(1min);
  EXPECT_EQ(away().disk().runs().size(), 5u);
  EXPECT_EQ(rental(home()).unit_hours_used, 0);
  skip_to(0h);
  pass(40s);
  EXPECT_NEAR(rental(home()).unit_hours_used, 4 * 50 / 3600.0, 0.001);
}

TEST_F(Renting, OthersUseTheNodesOnlyIfTheyEndBeforeTheFirstDay) {
  rent();
  const auto too_long = submit_other(on_nodes(3, 13h));
  const auto in_time = submit_other(on_nodes(4, 11h));
  EXPECT_EQ(first_run(in_time).state, RunState::started);
  pass(20s);
  for (int day = 0; day < 3; ++day) skip_to(0h);
  EXPECT_EQ(first_run(too_long).state, RunState::confirmed);
  EXPECT_EQ(first_run(submit_other(on_nodes(2, 90h))).state, RunState::started);
  pass(20s);
  skip_to(0h);
  EXPECT_EQ(first_run(too_long).state, RunState::started);
}

TEST_F(Renting, AJobThatCannotUseTheRentalIsRefusedWhenItNamesIt) {
  rent_and_begin();
  EXPECT_EQ(refusal_in(try_submit(li, named(on_nodes(1, 1h, "li")))), "rental_not_yours");
  EXPECT_EQ(refusal_in(try_submit(mei, named(on_nodes(3)))), "rental_not_held");
  EXPECT_EQ(refusal_in(try_submit(mei, named(on_nodes(1, 73h)))), "rental_too_short");
  EXPECT_TRUE(as<BillingAnswer>(ask(home(), li, billing_call(ListRentals{}))).report->rentals.empty());
}

TEST_F(Renting, NoOfferTakesTheNodesOfAnotherOfferOrOfAFirmRun) {
  plan.duration = 1h;
  submit_other(on_nodes(1, 13h));
  offer.valid_s = 30;
  must(away(), offer);
  EXPECT_EQ(refusal_of(away(), offer), "rental_nodes_taken");
  pass(31s);
  EXPECT_EQ(refusal_of(home(), AcceptRental{"away-r1", "lab"}), "rental_offer_over");
  EXPECT_EQ(refusal_of(away(), offer), "none");
}

TEST_F(Renting, BudgetAndCreditLimitMustCoverAllDays) {
  limits->credit = yuan(575).millionths;
  rent();
  EXPECT_EQ(rental(home()).state, RentalState::withdrawn);
  EXPECT_EQ(lab().set_aside, yuan(0));
  offer.days = 6;
  must(away(), offer);
  EXPECT_EQ(refusal_of(home(), AcceptRental{"away-r2", "lab"}), "rental_not_covered");
}

TEST_F(Renting, AnEarlyEndTakesBothOwnersAndWaitsForFirmRuns) {
  rent_and_begin();
  must(home(), EndRental{"away-r1"});
  submit(on_nodes(1, 30h));
  pass(1s);
  must(away(), EndRental{"away-r1"});
  EXPECT_EQ(rental(away()).days, 3u);
  pass(15s);
  EXPECT_EQ(rental(home()).days, 1u);
  EXPECT_EQ(lab().set_aside, yuan(192));
}

TEST_F(Renting, ALentRunLeavesBeforeTheFirstDay) {
  plan.duration = 40h;
  away().set_policy(std::make_shared<LendsAll>());
  auto request = on_nodes(4, 50h);
  request.reclaimable.wished = true;
  const auto id = submit_other(request);
  rent();
  skip_to(24h - 1min);
  EXPECT_FALSE(first_run(id).outcome->noticed.known());
  pass(54s);
  EXPECT_EQ(first_run(id).outcome->state, FinalState::preempted);
}

TEST_F(Renting, TheRentersReclaimableJobGetsNoticeOnlyBeforeTheEnd) {
  plan.duration = 40h;
  offer.days = 1;
  rent_and_begin();
  auto request = named(on_nodes(2, 50h));
  request.reclaimable.wished = true;
  const auto id = submit(request);
  auto owners = on_nodes(4);
  owners.wishes.sites = {away().name()};
  ASSERT_TRUE(ask(away(), mei, SubmitJobs{{{.request = owners}}}).ok());
  pass(5s);
  skip_to(24h - 3min);
  EXPECT_FALSE(first_run(id).outcome->noticed.known());
  pass(174s);
  EXPECT_EQ(first_run(id).outcome->state, FinalState::preempted);
}

TEST_F(Renting, EitherSiteGetsTheContractBackAfterARestore) {
  const auto of_home = home().back_up(), of_away = away().back_up();
  rent_and_begin();
  skip_to(0h);
  restore(away(), of_away);
  offer.nodes = 3;
  EXPECT_EQ(refusal_of(away(), offer), "rental_nodes_taken");
  restore(home(), of_home);
  EXPECT_EQ(lab().set_aside, yuan(384));
  skip_to(0h);
  EXPECT_NEAR(lab().charged.millionths, yuan(384).millionths, one_million) << "the restore took under a minute";
  EXPECT_EQ(rental(away()).days_charged, 2u);
}

// The host charges the first day, and loses its disk at noon of the second. It is back at 18:00.
struct RentingFromALostHost : Renting {
  void lose_host_and_restore(const sim::DiskImage& backup) {
    skip_to(12h);
    federation.crash(away(), &sim::SimSite::crash);
    skip_to(18h);
    restore(away(), backup);
    for (int day = 0; day < 2; ++day) skip_to(0h);
  }
  double yuan_for_day(std::int32_t day) {
    const auto rows = charges(home(), {.number = rental(home()).job, .task = day});
    EXPECT_EQ(rows.size(), 1u);
    return static_cast<double>(rows.at(0).booked.amount.millionths) / 1e6;
  }
};

TEST_F(RentingFromALostHost, TheTimeFromItsBackupToItsRestoreIsFree) {
  rent_and_begin();
  skip_to(0h);
  skip_to(9h);
  lose_host_and_restore(away().back_up());
  EXPECT_EQ(yuan_for_day(1), 192);
  EXPECT_NEAR(yuan_for_day(2), (9 + 6) * 8, 0.2);
  EXPECT_EQ(yuan_for_day(3), 192);
}

TEST_F(RentingFromALostHost, ADayThatWasChargedAfterTheBackupStaysAlsoIfTheBackupLacksTheContract) {
  const auto backup = away().back_up();
  rent_and_begin();
  skip_to(0h);
  lose_host_and_restore(backup);
  EXPECT_EQ(yuan_for_day(1), 192);
  EXPECT_NEAR(yuan_for_day(2), 6 * 8, 0.2);
  EXPECT_EQ(yuan_for_day(3), 192);
  EXPECT_EQ(lab().set_aside, yuan(0));
}

TEST_F(RentingFromALostHost, DaysThatPassedDuringItsOutageCostNothing) {
  rent_and_begin();
  skip_to(6h);
  const auto backup = away().back_up();
  federation.crash(away(), &sim::SimSite::crash);
  for (int day = 0; day < 2; ++day) skip_to(0h);
  restore(away(), backup);
  pass(1min);
  EXPECT_NEAR(yuan_for_day(1), 6 * 8, 0.2);
  EXPECT_EQ(yuan_for_day(2), 0);
}

struct RentingBesideAThirdSite : Renting {
  RentingBesideAThirdSite() { further_sites = {options_of("third", 3)}; }
};

TEST_F(RentingBesideAThirdSite, AContractThatBothSitesHaveLostReturnsFromTheHostsHolders) {
  const auto of_home = home().back_up(), of_away = away().back_up();
  rent();
  federation.crash(away(), &sim::SimSite::crash);
  restore(home(), of_home);
  restore(away(), of_away);
  offer.nodes = 3;
  EXPECT_EQ(refusal_of(away(), offer), "rental_nodes_taken");
  EXPECT_EQ(lab().set_aside, yuan(576));
  for (int day = 0; day < 4; ++day) skip_to(0h);
  EXPECT_EQ(lab().charged, yuan(576));
}

TEST_F(Renting, AWaitingRunIsGivenBackIfTheRentalEndedWhileItsHostWasDown) {
  rent();
  const auto id = run(named(on_nodes(1)));
  federation.crash(away(), &sim::SimSite::crash);
  for (int day = 0; day < 4; ++day) skip_to(0h);
  federation.start(away());
  pass(1min);
  EXPECT_EQ(first_run(id).state, RunState::returned);
}

TEST_F(Renting, TheNodesOpenAgainAfterAClockWentBackIntoARentalThatWasOver) {
  rent();
  for (int day = 0; day < 4; ++day) skip_to(0h);
  federation.crash(away(), &sim::SimSite::crash);
  away().clock().set_wall_error(-5h);
  federation.start(away());
  pass(10s);
  away().clock().set_wall_error(0h);
  pass(10s);
  EXPECT_EQ(first_run(submit_other(on_nodes(4))).state, RunState::started);
}

struct RentingMember : Renting {
  RentingMember() {
    away_options.equip = [](ControllerParts& parts) { parts.admits_sites = true; };
  }
};

TEST_F(RentingMember, ASiteLeavesOnceBothHaveEndedARentalInItsLastDay) {
  ASSERT_TRUE(ask(away(), root, TrustCall{CreateFederation{"east"}}).ok());
  offer.days = 1;
  rent_and_begin();
  must(away(), EndRental{"away-r1"});
  EXPECT_EQ(refusal_in(ask(away(), root, TrustCall{LeaveFederation{}})), "rental_under_way");
  must(home(), EndRental{"away-r1"});
  pass(1s);
  EXPECT_TRUE(ask(away(), root, TrustCall{LeaveFederation{}}).ok());
}

TEST_F(RentingMember, ARestoredHostThatLeavesWithoutItsRenterChargesNoPastDayAgainAndNoLaterOne) {
  ASSERT_TRUE(ask(away(), root, TrustCall{CreateFederation{"east"}}).ok());
  rent_and_begin();
  skip_to(3h);
  const auto backup = away().back_up();
  skip_to(0h);
  federation.crash(home(), &sim::SimSite::crash);
  restore(away(), backup);
  skip_to(6h);
  EXPECT_EQ(refusal_in(ask(away(), root, TrustCall{LeaveFederation{}})), "rental_days_unknown");
  ASSERT_TRUE(ask(away(), root, TrustCall{LeaveFederation{.at_once = true}}).ok());
  away().crash();
  away().start({});
  for (int day = 0; day < 3; ++day) skip_to(0h);
  EXPECT_EQ(rental(away()).days_charged, 2u);
  EXPECT_NEAR(rental(away()).charged.millionths, yuan(48).millionths, one_million);
}

TEST_F(Renting, AContractThatWasChangedOnItsWayIsIgnored) {
  on_the_way = [](Message& message) {
    const auto change = [](Shared<RentalNews>& news) {
      for (auto& bytes : news.edit().contracts) bytes.edit().at(bytes->find("CNY")) = 'X';
    };
    if (auto* question = std::get_if<AskCharges>(&message)) change(question->rentals);
    if (auto* answer = std::get_if<ChargesAck>(&message)) change(answer->rentals);
    return true;
  };
  must(away(), offer);
  pass(10s);
  EXPECT_TRUE(must(home(), ListRentals{}).rentals.empty());
}

}  // namespace
}  // namespace hansa::test
