// Two simulated sites: the users of `home` pay, and `away` lends. A core costs 1 CNY a second at both.
#pragma once

#include <gtest/gtest.h>

#include "hansa/types/billing_api.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "src/simulator/engine/federation.hpp"

namespace hansa {
inline void PrintTo(const Amount& amount, std::ostream* out) {
  *out << format_amount(amount);
}
}  // namespace hansa

namespace hansa::test {

using namespace std::chrono_literals;

constexpr Amount yuan(std::int64_t whole) {
  return {whole * one_million};
}

struct MoneyLimits final : Policy {
  std::optional<std::int64_t> credit, descendants;

  std::optional<std::int64_t> credit_limit(const SiteName&) const override { return credit; }
  std::optional<std::int64_t> descendants_cost_max() const override { return descendants; }
};

struct PayingSites : testing::Test {
  const Caller root{.user = "root", .is_operator = true}, mei{.user = "mei"};
  sim::RunPlan plan{.duration = 10s};
  std::shared_ptr<MoneyLimits> limits = std::make_shared<MoneyLimits>();
  sim::SimSiteOptions home_options = options_of("home", 1), away_options = options_of("away", 2);
  std::vector<sim::SimSiteOptions> further_sites;
  // May change a message; false drops it.
  std::function<bool(Message&)> on_the_way = [](Message&) { return true; };
  sim::Federation federation{
      {.seed = 1,
       .signatures = [](const SiteName& site) { return std::make_unique<sim::FakeSignatures>(site.value); },
       .plan = [this](const RunKey&) { return plan; },
       .tamper = [this](
                     const SiteName&, const SiteName&,
                     Message message) { return on_the_way(message) ? std::vector{message} : std::vector<Message>(); }}};

  sim::SimSiteOptions options_of(const std::string& name, std::uint64_t seed) {
    return {.controller = {.site = {name},
                           .labels = {std::string(charges_label)},
                           .billing = {.currency = "CNY", .legal_name = name + " Ltd"}},
            .pools = {{.name = "cpu",
                       .nodes = 4,
                       .per_node = {.cores = 4, .memory_mib = 4096},
                       .price_per_unit_hour = 3600}},
            .seed = seed,
            .equip = [this](ControllerParts& parts) { parts.policy = limits; }};
  }
  // With the budget "lab" for mei.
  void start(std::int64_t balance = 1000) {
    federation.add(home_options);
    federation.add(away_options);
    for (const auto& options : further_sites) federation.add(options);
    for (auto& site : federation.sites()) federation.start(*site);
    pass(5s);
    must(home(), SetBudget{.name = "lab", .create = true, .members = std::vector<std::string>{"mei"}});
    must(home(), AddToBudget{"lab", yuan(balance), "first"});
  }
  sim::SimSite& home() { return *federation.sites()[0]; }
  sim::SimSite& away() { return *federation.sites()[1]; }
  void pass(Duration time) { federation.run_until(federation.timeline().now() + time); }
  void restore(sim::SimSite& site, const sim::DiskImage& backup) {
    federation.crash(site, &sim::SimSite::crash);
    site.restore(backup);
    federation.start(site);
    pass(DaemonWatch::silence + 5s);
  }

  ApiReply ask(sim::SimSite& site, const Caller& caller, const ApiCall& call) {
    const auto answer = std::make_shared<ApiReply>(unreachable("no answer"));
    site.call(caller, call, [answer](const ApiReply& reply) { *answer = reply; });
    pass(200ms);
    return *answer;
  }
  template <class Answer>
  static Answer as(const ApiReply& reply) {
    if (!reply) throw std::runtime_error(reply.error().text);
    return std::get<Answer>(*reply);
  }
  static std::string_view refusal_in(const ApiReply& reply) {
    return reply ? "none" : to_word(reason_of(reply.error()).code);
  }
  template <class Call>
  BillingReport must(sim::SimSite& site, const Call& call) {
    return *as<BillingAnswer>(ask(site, root, billing_call(call))).report;
  }
  template <class Call>
  std::string_view refusal_of(sim::SimSite& site, const Call& call) {
    return refusal_in(ask(site, root, billing_call(call)));
  }
  BudgetView lab() { return must(home(), ListBudgets{"lab"}).budgets.at(0); }

  // It can cost 100 CNY.
  static JobRequest job_at(const std::string& site, const std::string& account = "") {
    return {.name = "job",
            .user = "mei",
            .resources = {.time_limit = 100s},
            .wishes = {.sites = {SiteName{site}}},
            .home = JobHome{.billing_account = account}};
  }
  ApiReply try_submit(const Caller& caller, const JobRequest& request) {
    return ask(home(), caller, SubmitJobs{{{.request = request}}});
  }
  JobId submit(const JobRequest& request) { return as<Submitted>(try_submit(mei, request)).jobs.at(0); }
  JobId run(const JobRequest& request) {
    const auto id = submit(request);
    pass(15s);
    return id;
  }
  JobView view(const JobId& id) { return as<JobView>(ask(home(), root, GetJob{{home().name(), id.number, id.task}})); }
  void act(JobAct what, const JobId& id) {
    as<Acknowledged>(ask(home(), root, ActOnJob{.act = what, .job = {home().name(), id.number}}));
  }
  std::vector<ChargeRow> charges(sim::SimSite& site, const JobId& id) {
    return site.disk().charges().of_job({home().name(), id.number, id.task});
  }
  BillView close_bill(sim::SimSite& site) {
    return must(site, CloseBills{.until = site.clock().both().wall}).bills.at(0);
  }
};

}  // namespace hansa::test
