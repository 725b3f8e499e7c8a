// `home` is a platform with two companies, and a city signs vouchers for them.
#pragma once

#include "hansa/types/platform_user.hpp"
#include "hansa/types/site_abilities.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/json_vouchers.hpp"
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {

struct Companies : PayingSites {
  const std::string acme = "aaaaaaaa", rival = "bbbbbbbb";
  const Caller boss = person(acme, '1', OrgRole::administrator), clerk = person(acme, '2', OrgRole::member),
               other_boss = person(rival, '3', OrgRole::administrator);
  const sim::FakeSignatures city{"city"}, home_key{"home"}, away_key{"away"};

  static Caller person(const std::string& organisation, char digit, OrgRole role) {
    return {.user = platform_user(organisation, std::string(person_id_size, digit)), .org_role = role};
  }
  void open(std::int64_t paid = 1000) {
    home_options.controller.labels.emplace_back(isolates_label);
    start();
    must(home(), SetCity{{.key = city.identity(), .name = "Suzhou"}});
    if (paid > 0) must(home(), TopUp{acme, yuan(paid), "first"});
  }
  template <class Call>
  std::string_view refusal_to(const Caller& caller, const Call& call) {
    return refusal_in(ask(home(), caller, billing_call(call)));
  }
  BudgetView budget(const std::string& name = "main") {
    return must(home(), ListBudgets{acme + ":" + name}).budgets.at(0);
  }
  Month this_month() { return month_of(home().clock().both().wall, 0); }

  Voucher voucher(std::uint32_t percent, std::int64_t cap) {
    return {.city_key = city.identity(),
            .city = "Suzhou",
            .origin_key = home_key.identity(),
            .organisation = acme,
            .basis_points = percent * 100,
            .cap = {yuan(cap), "CNY"},
            .first_month = this_month(),
            .last_month = this_month() + 12};
  }
  std::string add(const Voucher& text) {
    return must(home(), AddVoucher{billing::sign_voucher(text, city)}).vouchers.at(0).record.id;
  }

  ApiReply try_job(const Caller& caller, const std::string& site, const std::string& account = "") {
    auto request = job_at(site, account);
    request.user = caller.user;
    return try_submit(caller, request);
  }
  // It can cost 100 CNY, and costs 10.
  JobId run_as(const Caller& caller, const std::string& site = "away", const std::string& account = "") {
    const auto id = as<Submitted>(try_job(caller, site, account)).jobs.at(0);
    pass(15s);
    return id;
  }
  Amount voucher_part(const JobId& id) { return view(id).cost->voucher_part; }
  void crash_home() {
    federation.crash(home(), &sim::SimSite::crash);
    federation.start(home());
    pass(5s);
  }
};

}  // namespace hansa::test
