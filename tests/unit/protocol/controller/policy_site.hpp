// One whole brain, "taihu", under an operator's rules, and beside it a neighbour "wujiang" that says what a test wants.
//
// Disk, machine and files answer at once. A run goes on until the test ends it. What the brain says to the neighbour,
// what it starts and what it notes for its operator is kept.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocol/controller/controller.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/scheduling/planner/easy_planner.hpp"
#include "src/scheduling/policy/rule_policy.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {

class PolicySite {
 public:
  explicit PolicySite(PolicyRules rules = {}, const std::vector<Pool>& more_pools = {},
                      const ControllerOptions& options = {.site = taihu}) {
    pools.insert(pools.end(), more_pools.begin(), more_pools.end());
    StoredState stored{.store = store_of(2), .fresh = true};
    ControllerParts parts{.planner = std::make_unique<EasyPlanner>(pools),
                          .score = *find_score(default_score),
                          .signatures = &ours_,
                          .ids = &ids_,
                          .daemon = daemon_of(1),
                          .boot = boot_of(1),
                          .abilities = {.holds_leases = true},
                          .seed = 1,
                          .policy = std::make_shared<RulePolicy>(std::move(rules))};
    brain = std::make_unique<Controller>(options, std::move(parts), stored);
    run([&](Effects& out) { brain->start(now, std::move(stored), out); });
    meet_wujiang();
  }

  void reload(PolicyRules rules) {
    run([&](Effects& out) { brain->set_policy(now, std::make_shared<RulePolicy>(std::move(rules)), out); });
  }
  void hear(const Message& message) {
    run([&](Effects& out) { brain->step(now, wujiang, message, out); });
  }
  template <class Answer>
  Result<Answer> ask(const Caller& caller, const ApiCall& call) {
    answer_.reset();
    run([&](Effects& out) { brain->call(now, Ticket{++tickets_}, caller, call, out); });
    if (!answer_) return internal_error("no answer");
    if (!*answer_) return answer_->error();
    const auto* answer = std::get_if<Answer>(&answer_->value());
    return answer ? Result<Answer>(*answer) : internal_error("another answer than was asked for");
  }
  void pass(Duration by) {
    const auto end = now.instant + by;
    while (brain->deadline() && *brain->deadline() <= end) {
      now.instant = std::max(now.instant, *brain->deadline());
      run([&](Effects& out) { brain->tick(now, out); });
    }
    now.instant = end;
  }

  // Its operator adds a peer, which is silent.
  void know(const SiteName& peer) {
    const sim::FakeSignatures silent(peer.value);
    run([&](Effects& out) { brain->set_peers(now, {{wujiang, theirs_.identity()}, {peer, silent.identity()}}, out); });
  }

  void remove_peers() {
    run([&](Effects& out) { brain->set_peers(now, {}, out); });
  }
  void add_wujiang_again() { meet_wujiang(); }

  // --- Guests of wujiang.
  static JobRequest nodes(std::uint32_t count, Duration time_limit = std::chrono::hours(1)) {
    JobRequest request{.name = "frames", .user = "mei"};
    request.resources.nodes = count;
    request.resources.per_node.cores = 4;
    request.resources.time_limit = time_limit;
    return request;
  }
  // How a call of wujiang's is answered: a Bid or a Decline.
  Message call(const JobRequest& request, std::uint32_t count = 1) {
    said.clear();
    hear(CallForBids{.call = CallId{++calls_}, .request = request, .count = count, .answer_by = seconds(1)});
    return said.empty() ? Message{Decline{.text = ReasonCode::no_answer}} : said.back();
  }
  RunKey award(const Bid& bid, const JobRequest& request, std::int32_t task = JobId::no_task) {
    auto run = run_of(++jobs_, 1);
    run.job.task = task;
    hear(Award{.tasks = {{.bid = bid.bids.front(), .run = run, .request = request, .payload = {}}}});
    return run;
  }
  void confirm(const RunKey& run) {
    for (const auto& message : said) {
      const auto* accepted = std::get_if<Accepted>(&message);
      if (accepted && accepted->run == run) return hear(Confirm{.run = run, .number = accepted->number});
    }
    ADD_FAILURE() << "nothing was accepted";
  }
  // Called for, awarded and confirmed.
  RunKey take_in(const JobRequest& request, std::int32_t task = JobId::no_task) {
    const auto answer = call(request);
    const auto* bid = std::get_if<Bid>(&answer);
    if (!bid) {
      ADD_FAILURE() << "it is not taken in";
      return {};
    }
    const auto run = award(*bid, request, task);
    confirm(run);
    return run;
  }
  void hear_backend(const BackendEvent& event) {
    run([&](Effects& out) { brain->step(now, event, out); });
  }
  void end(const RunKey& key) { hear_backend(RunEnded{.run = key}); }

  // --- What came of it.
  const StartRun* start_of(const RunKey& run) const {
    const auto found = std::find_if(started.begin(), started.end(), [&](const auto& one) { return one.run == run; });
    return found == started.end() ? nullptr : &*found;
  }
  template <class M>
  int count_said() const {
    return static_cast<int>(
        std::count_if(said.begin(), said.end(), [](const auto& m) { return std::holds_alternative<M>(m); }));
  }

  std::vector<Pool> pools{{.name = "cpu", .nodes = 4, .per_node = {.cores = 4}, .price_per_unit_hour = 2}};
  TestClock now;
  std::vector<Message> said;  // to wujiang
  std::vector<StartRun> started;
  std::vector<RunKey> folders_made;
  std::vector<AuditNote> noted;
  std::unique_ptr<Controller> brain;

 private:
  using Step = std::function<void(Effects&)>;

  // It has room for whatever taihu may send there.
  void meet_wujiang() {
    const Pool room{.name = "big", .nodes = 64, .per_node = {.cores = 4}};
    const SiteRecord record{.site = wujiang,
                            .incarnation = {1},
                            .store = store_of(1),
                            .region = "cn/east/suzhou",
                            .identity = theirs_.identity(),
                            .pools = {room}};
    const CapacityDigest digest{
        .site = wujiang,
        .incarnation = {1},
        .version = {1},
        .pools = {
            {.pool = "big", .units_free = room.units(), .largest_nodes = room.nodes, .largest_units_on_node = 4}}};
    run([&](Effects& out) { brain->set_peers(now, {{wujiang, theirs_.identity()}}, out); });
    run([&](Effects& out) { brain->link(now, wujiang, true, out); });
    hear(Hello{.daemon = daemon_of(7), .record = theirs_.sign(record)});
    hear(GossipPush{.gossip = {.digests = {theirs_.sign(digest)}}});
  }

  // A step and all that follows from it.
  void run(Step first) {
    waiting_.push_back(std::move(first));
    while (!waiting_.empty()) {
      const auto step = std::move(waiting_.front());
      waiting_.pop_front();
      Effects out;
      step(out);
      carry_out(std::move(out));
    }
  }
  void carry_out(Effects out) {
    for (auto* sends : {&out.send, &out.send_durable}) {
      for (auto& send : *sends) deliver(std::move(send));
    }
    for (const auto& command : out.backend) std::visit([this](const auto& c) { answer(c); }, command);
    for (const auto& command : out.staging) std::visit([this](const auto& c) { answer(c); }, command);
    for (auto& reply : out.replies) answer_ = std::move(reply.reply);
    noted.insert(noted.end(), out.audit.begin(), out.audit.end());
  }
  void deliver(Send send) {
    if (send.to == wujiang)
      said.push_back(std::move(send.message));
    else if (send.to == taihu)
      waiting_.push_back([this, m = std::move(send.message)](Effects& out) { brain->step(now, taihu, m, out); });
  }
  template <class Event>
  void tell(Event event) {
    waiting_.push_back([this, event = std::move(event)](Effects& out) { brain->step(now, event, out); });
  }
  void answer(const StartRun& start) {
    started.push_back(start);
    tell(BackendEvent(RunStarted{.run = start.run}));
  }
  void answer(const StopStrayRuns&) { tell(BackendEvent(StrayRunsStopped{})); }
  void answer(const FetchInputs& fetch) {
    if (fetch.makes_folder) folders_made.push_back(fetch.run);
    tell(StagingEvent(InputsReady{fetch.run, fetch.makes_folder}));
  }
  void answer(const CollectOutputs& collect) { tell(StagingEvent(OutputsCollected{.run = collect.run})); }
  template <class Command>
  void answer(const Command&) {}

  sim::FakeSignatures ours_{"taihu"}, theirs_{"wujiang"};
  CountingIds ids_;
  std::uint64_t tickets_ = 0, calls_ = 0, jobs_ = 0;
  std::optional<ApiReply> answer_;
  std::deque<Step> waiting_;
};

}  // namespace hansa::test
