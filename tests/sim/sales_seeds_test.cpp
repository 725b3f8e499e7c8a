// A drawn platform sells to two companies around a month's end, while its hosts' prices change by the hour.
//
// Of three seeds, one has crashes and cut links, and one restores the platform. HANSA_SALES_SEEDS says how many run,
// and HANSA_SALES_FROM names the first.
#include <cstdlib>
#include <iostream>

#include "protocol/billing/billing.hpp"
#include "tests/sim/sales_checker.hpp"
#include "tests/sim/wishing_sites.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

class SalesRun final : public sim::Federation {
 public:
  SalesRun(std::uint64_t seed, sim::SalesCounts& counts)
      : Federation(
            {.seed = seed,
             .signatures = [](const SiteName& site) { return std::make_unique<sim::FakeSignatures>(site.value); },
             .plan = [this](const RunKey&) { return sim::RunPlan{.duration = 5s + up_to(100s)}; }}),
        rng_(seed),
        has_faults_(seed % 3 == 1),
        is_restored_(seed % 3 == 2),
        checker_(*this, counts) {}

  void play() {
    open();
    for (int step = 0; step < 24; ++step) {
      timeline().after(up_to(6min), [this] { submit(); });
      timeline().after(up_to(8min), [this] { operate(); });
    }
    for (int fault = 0; has_faults_ && fault < 5; ++fault) timeline().after(up_to(7min), [this] { strike(); });
    if (is_restored_) timeline().after(up_to(3min), [this] { back_up_and_restore_later(); });
    for (int look = 0; look < 300 || (look < 1'800 && !is_at_rest()); ++look) {
      run_until(timeline().now() + 2s);
      if (platform().is_up() && platform().controller().books().recovery.is_complete())
        checker_.check_budgets(!is_restored_);
    }
    EXPECT_TRUE(is_at_rest()) << "money stays aside";
    checker_.check_months();
  }

 private:
  Duration up_to(Duration most) { return std::chrono::duration_cast<Duration>(most * rng_.unit()); }
  bool chance(double of) { return rng_.unit() < of; }
  Amount amount_within(double from, double to) { return amount_of(from + (to - from) * rng_.unit()); }
  std::string company() { return chance(0.5) ? "aaaaaaaa" : "bbbbbbbb"; }
  std::string reference() { return "R" + std::to_string(rng_.next()); }
  sim::SimSite& platform() { return *sites().front(); }
  sim::SimSite& any_site() { return *sites()[rng_.below(sites().size())]; }
  bool is_at_rest() { return billing::reservation_table.load(platform().disk().documents()).empty(); }
  template <class Call>
  static void order(sim::SimSite& site, Call call) {
    if (site.is_up())
      site.call({.user = "root", .is_operator = true}, billing_call(std::move(call)), [](const ApiReply&) {});
  }

  // Half of the months end a year too.
  void open() {
    const auto offset = chance(0.5) ? 480 : 0;
    checker_.first_month = 2027 * 12 + (chance(0.5) ? 11 : 1);
    checker_.month_end = start_of_month(checker_.first_month + 1, offset);
    for (auto count = 3 + rng_.below(2); count > 0; --count) {
      auto& clock = add(draw_site("s" + std::to_string(count), sites().empty() || chance(0.5) ? offset : -300)).clock();
      clock.skip(std::chrono::milliseconds(checker_.month_end.unix_ms - clock.both().wall.unix_ms) - 4min);
    }
    for (auto& each : sites()) start(*each);
    run_until(timeline().now() + 30s);
    order(platform(), SetCity{{.key = city_.identity(), .name = "Suzhou"}});
    for (const auto* id : {"aaaaaaaa", "bbbbbbbb"}) order(platform(), TopUp{id, amount_within(10, 120), "first"});
    if (chance(0.8)) order(platform(), SetSelling{.margin = amount_within(0, 60)});
    add_voucher();
  }

  sim::SimSiteOptions draw_site(const std::string& name, std::int32_t offset) {
    sim::SimSiteOptions site{.controller = {.site = {name},
                                            .labels = {std::string(charges_label), std::string(isolates_label)},
                                            .billing = {.currency = "CNY", .utc_offset_minutes = offset}},
                             .seed = rng_.next(),
                             .is_logged = false};
    site.spares_runs = chance(0.5);
    site.controller.membership = {.period = 10s, .push_pull_every = 10min};
    auto& tariff = checker_.tariffs[site.controller.site];
    const auto* model = chance(0.5) ? "a100" : "h800";
    site.pools = {cards(model, tariff.by_pool[model] = static_cast<double>(6'000 + rng_.below(20'000)) / 100)};
    const auto minute = checker_.month_end.unix_ms / 60'000 - 2 + static_cast<std::int64_t>(rng_.below(5));
    tariff.change = {minute * 60'000};
    tariff.factor = 0.3 + 1.5 * rng_.unit();
    WishingSites::set_policy(site, night_from(static_cast<std::uint32_t>(minute % 1440), tariff.factor));
    return site;
  }

  void submit() {
    if (!platform().is_up()) return;
    const auto boss = Companies::person(company(), '1', OrgRole::administrator);
    auto request = WishingSites::job({.prefer = chance(0.3) ? Prefer::cheapest : Prefer::fastest}, chance(0.3) ? 2 : 1);
    request.user = boss.user;
    request.resources.time_limit = 80s;
    const Submission one{.request = request, .array = chance(0.1) ? *parse_array("1-3") : ArraySpec()};
    platform().call(boss, SubmitJobs{{one}}, [](const ApiReply&) {});
  }

  void operate() {
    const auto choice = rng_.below(12);
    if (choice < 4) return change_prices();
    if (choice < 7) return refund(any_site());
    if (choice < 9) return order(platform(), ChargeStorage{{{company(), rng_.below(std::uint64_t{20} << 30)}}});
    if (choice == 9) return order(platform(), TopUp{company(), amount_within(1, 30), reference()});
    if (choice == 10) return order(platform(), CloseStatement{company(), checker_.first_month});
    add_voucher();
  }

  void change_prices() {
    const auto or_none = [this](Amount value) { return chance(0.6) ? std::optional(value) : std::nullopt; };
    order(platform(),
          SetSelling{.margin = or_none(amount_within(0, 60)),
                     .removes_margin = chance(0.2),
                     .list = {{chance(0.5) ? "nvidia-a100" : "nvidia-h800", or_none(amount_within(100, 400))}},
                     .discounts = {{company(), or_none(amount_within(0, 25))}},
                     .allows_loss = chance(0.4),
                     .storage_price = amount_within(0, 1),
                     .free_gib = yuan(5)});
  }

  void add_voucher() {
    const Voucher text{.city_key = city_.identity(),
                       .city = "Suzhou",
                       .origin_key = sim::FakeSignatures(platform().name().value).identity(),
                       .organisation = company(),
                       .basis_points = static_cast<std::uint32_t>(1 + rng_.below(9'000)),
                       .cap = {rounded_to_cents(amount_within(1, 40)), "CNY"},
                       .first_month = checker_.first_month,
                       .last_month = checker_.first_month + (chance(0.8) ? 1 : 0),
                       .covers_margin = chance(0.4)};
    order(platform(), AddVoucher{billing::sign_voucher(text, city_)});
  }

  void refund(sim::SimSite& host) {
    for (const auto& [id, rows] : host.disk().charges().lists()) {
      const auto& row = *rows[rng_.below(rows.size())];
      const auto& job = row.charge.value.run.job;
      if (job.number != 0 && row.host == host.name())
        return order(host, RefundCharge{{row.origin, job.number, job.task}, amount_within(0, 1), reference()});
    }
  }

  void strike() {
    auto& site = any_site();
    if (!site.is_up()) return;
    if (&site == &platform() || chance(0.5))
      return fall(site, chance(0.5) ? &sim::SimSite::crash : &sim::SimSite::lose_power);
    network().cut(site.name(), platform().name());
    timeline().after(up_to(60s), [this] { network().heal_all(); });
  }

  void back_up_and_restore_later() {
    timeline().after(up_to(4min), [this, backup = platform().back_up()] {
      crash(platform(), &sim::SimSite::crash);
      platform().restore(backup);
      start(platform());
    });
  }

  void on_durable(const SiteName& at, const StoreRecord& record) override { checker_.durable(at, record); }
  void on_run_started(const sim::SimSite&, const StartRun& command) override { checker_.started(command.run); }
  void on_run_ended(const SiteName&, const RunKey& run) override { checker_.ended(run); }

  Rng rng_;
  const bool has_faults_, is_restored_;
  const sim::FakeSignatures city_{"city"};
  sim::SalesChecker checker_;
};

TEST(SalesSeeds, AVoucherKeepsItsCapWhenABackupPromisesWhatAnotherRunHasUsedSince) {
  sim::SalesCounts counts;
  for (const auto seed : {1874U, 2750U}) SalesRun(seed, counts).play();
  EXPECT_GT(counts["runs with a voucher"], 0U);
}

TEST(SalesSeeds, EachMonthCompaniesAndTheCityPayWhatHostsAndThePlatformGet) {
  const auto setting = [](const char* name, std::uint64_t usual) -> std::uint64_t {
    const auto* text = std::getenv(name);
    return text != nullptr ? std::stoull(text) : usual;
  };
  const auto first = setting("HANSA_SALES_FROM", 1), seeds = setting("HANSA_SALES_SEEDS", 60);
  sim::SalesCounts counts;
  for (auto seed = first; seed < first + seeds; ++seed) {
    SCOPED_TRACE("HANSA_SALES_SEEDS=1 HANSA_SALES_FROM=" + std::to_string(seed));
    SalesRun(seed, counts).play();
  }
  for (const auto& [what, count] : counts) std::cout << count << " " << what << "\n";
  for (const auto* what : {"runs with a margin", "runs at a listed price", "runs over a change of price",
                           "runs over a month's end", "runs with a voucher", "refunds", "days of storage"})
    EXPECT_GE(counts[what], seeds / 10) << what;
}

}  // namespace
}  // namespace hansa::test
