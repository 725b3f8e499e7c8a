// Regional: regions and their centres, for tests that tell one story.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "protocol/billing/billing.hpp"
#include "protocol/centre/centre.hpp"
#include "tests/sim/regions.hpp"
#include "tests/sim/small.hpp"

namespace hansa::sim {

struct RegionalSite {
  std::string name;
  std::size_t region = 0;
  std::uint32_t nodes = 1;  // of four cores
  double price = 36;
};

// Site 0 is "suzhou" in the first region. Its node has one core, so the usual request fits only in other regions.
// A core costs 36 CNY an hour, and each centre adds a tenth.
struct Regional : Small {
  static inline const Caller an_operator{.user = "root", .is_operator = true};
  const SystemGuard* systems = nullptr;  // if set, all members run and publish systems under this guard

  void found(const std::vector<CentrePlan>& centres, const std::vector<RegionalSite>& members = {{"gansu", 1}}) {
    add_member({.name = "suzhou"}, 1);
    for (const auto& member : members) add_member(member, 4);
    for (const auto& centre : centres) {
      auto options = options_of(centre.site.value);
      make_centre(options, centre, 0.1);
      federation.add(std::move(options));
    }
    federation.check_money();
    for (auto& each : federation.sites()) federation.start(*each);
    pass(std::chrono::seconds(60));
  }
  void found(Layout layout, const std::vector<RegionalSite>& members = {{"gansu", 1}}) {
    found(centres_of(layout), members);
  }

  SimSite& named(const std::string& name) { return federation.site(SiteName{name}); }
  template <class Answer>
  Answer ask(SimSite& at, const ApiCall& call) {
    auto answer = std::make_shared<Answer>();
    at.call(an_operator, call, [answer](const ApiReply& reply) {
      ASSERT_TRUE(reply) << reply.error().text;
      *answer = std::get<Answer>(*reply);
    });
    pass(std::chrono::milliseconds(100));
    return *answer;
  }
  JobView view(const JobId& id) { return ask<JobView>(site(0), GetJob{.job = {site(0).name(), id.number, id.task}}); }
  bool is_refused(JobRequest wanted) {
    auto refused = std::make_shared<bool>(false);
    site(0).call({.user = "mei"}, SubmitJobs{{{.request = std::move(wanted)}}},
                 [refused](const ApiReply& reply) { *refused = !reply; });
    pass(std::chrono::milliseconds(100));
    return *refused;
  }
  std::size_t runs_at(const std::string& name) { return named(name).disk().runs().size(); }
  std::uint64_t seen(const std::string& what) {
    const auto& all = federation.checker().seen();
    return all.contains(what) ? all.at(what) : 0;
  }
  // What `at` has booked for the runs that `origin` gave to `host`.
  std::string booked(const std::string& at, const std::string& origin, const std::string& host) {
    Amount sum;
    for (const auto& [id, rows] : named(at).disk().charges().lists()) {
      for (const auto& row : rows) {
        if (row->origin.value == origin && row->host.value == host) sum += row->booked.amount;
      }
    }
    return format_amount(sum);
  }
  void expect_rest() {
    for (int minute = 0; minute < 10 && !federation.unrest().empty(); ++minute) pass(std::chrono::minutes(1));
    EXPECT_EQ(federation.unrest(), std::vector<std::string>{});
  }

 private:
  SimSiteOptions options_of(const std::string& name) {
    SimSiteOptions options{.controller = {.site = SiteName{name}}, .pools = {}, .seed = federation.sites().size()};
    options.controller.billing.currency = "CNY";
    return options;
  }
  void add_member(const RegionalSite& member, std::uint32_t cores) {
    auto options = options_of(member.name);
    options.pools = {
        {.name = "cpu", .nodes = member.nodes, .per_node = {.cores = cores}, .price_per_unit_hour = member.price}};
    options.controller.systems = systems;
    if (systems != nullptr) options.controller.labels.emplace_back(systems_label);
    make_member(options, region_name(member.region));
    federation.add(std::move(options));
  }
};

}  // namespace hansa::sim
