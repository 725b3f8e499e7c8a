// HostileMember: wujiang, whose jobs need others, hai and lin, which are honest, and mallory, which says what a test
// has it say. What really leaves for whom goes through `tamper`.
#pragma once

#include <map>

#include "tests/sim/checked_federation.hpp"
#include "tests/sim/small.hpp"

namespace hansa::sim {

using std::chrono::minutes;
using std::chrono::seconds;

inline const SiteName wujiang{"wujiang"}, hai{"hai"}, lin{"lin"}, mallory{"mallory"};

class HostileMember : public testing::Test {
 protected:
  using Said = std::vector<Message>;

  void SetUp() override {
    add(wujiang, 1, 1);
    add(hai, 4, 1);
    add(lin, 4, 1);
    add(mallory, 1'000'000, 1e9);  // what it says it has
    for (auto& site : federation.sites()) federation.start(*site);
    pass(seconds(10));
  }
  ~HostileMember() override { EXPECT_FALSE(federation.checker().violation()) << *federation.checker().violation(); }

  void add(const SiteName& name, std::uint32_t nodes, double tflops) {
    ControllerOptions options{.site = name};
    const Pool pool{.name = "cpu", .nodes = nodes, .per_node = {.cores = 4}, .tflops_per_unit = tflops};
    federation.add({.controller = options, .pools = {pool}, .seed = ++seed_, .nameless_stores = nameless_stores});
  }
  void pass(Duration by) { federation.run_until(federation.timeline().now() + by); }
  const Controller& at(const SiteName& site) { return federation.site(site).controller(); }

  std::vector<JobId> submit(std::size_t count, OnPartition on_partition = OnPartition::wait,
                            std::vector<SiteName> sites = {}) {
    JobRequest request{.name = "x", .user = "mei", .on_partition = on_partition};
    request.wishes.sites = std::move(sites);
    request.resources.per_node.cores = 4;
    request.resources.time_limit = seconds(100);
    if (on_partition == OnPartition::rerun) request.lease = minutes(5);
    std::vector<JobId> ids;
    for (std::size_t i = 0; i < count; ++i) {
      federation.site(wujiang).call({.user = "mei"}, SubmitJobs{{{.request = request}}}, [&](const ApiReply& reply) {
        if (reply) ids.push_back(std::get<Submitted>(reply.value()).jobs.front());
      });
    }
    pass(std::chrono::milliseconds(200));
    return ids;
  }
  // Where each ended; nothing for one that has not.
  std::map<SiteName, int> ended_at(const std::vector<JobId>& ids) {
    std::map<SiteName, int> sites;
    for (const auto& id : ids) {
      const auto* ended = std::get_if<Ended>(&at(wujiang).origin().find(id)->record.state);
      if (ended && ended->outcome->state == FinalState::completed) ++sites[ended->host];
    }
    return sites;
  }
  int ended_elsewhere(const std::vector<JobId>& ids) {
    int count = 0;
    for (const auto& [site, ended] : ended_at(ids)) count += site == mallory ? 0 : ended;
    return count;
  }
  // What wujiang expects of a promise of theirs, beyond its words.
  Duration delay_of(const SiteName& site) {
    return at(wujiang).reputation().expected_delay(federation.timeline().now(), site);
  }
  int awarded_to_mallory = 0;

  // From its start on: mallory takes every award and never confirms a run to itself, so that it never starts one.
  Said takes_and_never_runs(const SiteName& from, const SiteName& to, Message message) {
    if (to == mallory && std::holds_alternative<Confirm>(message)) return {};
    if (const auto* award = std::get_if<Award>(&message); award && to == mallory) {
      awarded_to_mallory += static_cast<int>(award->tasks.size());
    }
    static_cast<void>(from);
    return {std::move(message)};
  }

  // From now on: mallory's Hello and its awards name wujiang's store, and it tells nobody of wujiang.
  void names_the_store_of_wujiang() {
    const auto stolen = at(wujiang).hello()->record.value.store;
    tamper = [this, stolen](const SiteName& from, const SiteName&, Message m) {
      if (from != mallory) return Said{std::move(m)};
      std::visit([](auto& content) { keep_quiet_about_wujiang(content); }, m);
      if (auto* hello = std::get_if<Hello>(&m)) {
        ++thefts;
        auto record = hello->record.value;
        record.store = stolen;
        record.incarnation = record.incarnation.next();
        hello->record = fake_signatures(mallory)->sign(record);
      }
      if (auto* award = std::get_if<Award>(&m)) {
        for (auto& task : award->tasks) task.run.job.store = stolen;
        stolen_awards += static_cast<int>(award->tasks.size());
      }
      return Said{std::move(m)};
    };
  }
  template <class Content>
  static void keep_quiet_about_wujiang(Content& content) {
    if constexpr (requires { content.gossip.records; }) {
      std::erase_if(content.gossip.records, [](const auto& record) { return record->value.site == wujiang; });
    }
  }
  // Jobs of its own that these sites bid for, so that it has something to award.
  void offer_bait(const std::vector<SiteName>& sites) {
    JobRequest bait{.name = "x", .user = "mallory"};
    bait.wishes.sites = sites;
    for (int i = 0; i < 8; ++i) {
      federation.site(mallory).call({.user = "mallory"}, SubmitJobs{{{.request = bait}}}, [](const ApiReply&) {});
    }
    pass(seconds(2));
  }
  void names_the_store_of_wujiang_and_takes_no_job() {
    names_the_store_of_wujiang();
    for (const auto& site : {hai, lin}) {
      federation.network().cut(mallory, site);
      federation.network().heal(mallory, site);
    }
    pass(seconds(5));
    offer_bait({hai, lin});
    EXPECT_GT(stolen_awards, 0);
    EXPECT_GT(thefts, 0);
    EXPECT_EQ(at(hai).host().runs().size() + at(lin).host().runs().size(), 0u);
    const auto jobs = submit(12);
    pass(minutes(3));
    int ended = 0;
    for (const auto& [site, count] : ended_at(jobs)) ended += count;
    EXPECT_EQ(ended, 12);
  }
  int thefts = 0, stolen_awards = 0;
  bool nameless_stores = false;

  std::function<Said(const SiteName&, const SiteName&, Message)> tamper =
      [](const SiteName&, const SiteName&, Message message) { return Said{std::move(message)}; };
  RunPlan plan{.wrapper_delay = std::chrono::milliseconds(10), .duration = seconds(5)};
  CheckedFederation federation{{.seed = 3,
                                .signatures = fake_signatures,
                                .plan = [this](const RunKey&) { return plan; },
                                .tamper = [this](const SiteName& from, const SiteName& to,
                                                 Message message) { return tamper(from, to, std::move(message)); }}};

 private:
  std::uint64_t seed_ = 0;
};

}  // namespace hansa::sim
