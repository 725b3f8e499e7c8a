#include "src/backends/kubernetes/cluster/cluster_view.hpp"

#include <array>
#include <mutex>
#include <thread>

#include "src/backends/kubernetes/cluster/cluster_load.hpp"
#include "src/backends/kubernetes/cluster/list_watch.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

struct WatchHealth {
  bool is_listed = false;
  std::string problem;
  SteadyClock::time_point silent_since = SteadyClock::time_point::max();
};

struct ViewState {
  std::string namespace_name, site;
  ClusterView::Listener listener;

  mutable std::mutex mutex;  // guards the members below
  ClusterFacts facts;
  std::array<WatchHealth, 4> health;

  bool is_listed() const { return std::ranges::all_of(health, &WatchHealth::is_listed); }
  const WatchHealth& longest_silent() const {
    return *std::ranges::min_element(health, {}, &WatchHealth::silent_since);
  }

  template <class Change>
  void update(Change change) {
    std::unique_lock lock(mutex);
    const bool tells = change() && is_listed();
    lock.unlock();
    if (tells) listener.on_load_changed();
  }
};

namespace {

template <class Facts>
class KeptKind : public WatchedKind {
 public:
  KeptKind(ViewState& state, std::size_t number) : state_(state), health_(state.health[number]) {}

  void begin_list() override { listed_.clear(); }
  void add_listed(Json object) override {
    if (auto facts = facts_of(object)) listed_[key_of(object)] = std::move(*facts);
  }
  void end_list() override {
    state_.update([&] {
      kept() = std::exchange(listed_, {});
      return health_.is_listed = true;
    });
  }
  void change(Json object, bool deleted) override {
    const auto facts = deleted ? std::nullopt : facts_of(object);
    const auto key = key_of(object);
    state_.update([&] {
      if (!facts) return kept().erase(key) > 0;
      const auto [entry, is_new] = kept().try_emplace(key, *facts);
      return is_new || std::exchange(entry->second, *facts) != *facts;
    });
  }
  void set_problem(const std::string& problem) override {
    state_.update([&] {
      health_.silent_since =
          problem.empty() ? SteadyClock::time_point::max() : std::min(health_.silent_since, SteadyClock::now());
      return std::exchange(health_.problem, problem) != problem;
    });
  }

 protected:
  virtual std::optional<Facts> facts_of(const Json& object) const = 0;
  virtual std::map<std::string, Facts>& kept() = 0;
  virtual std::string key_of(const Json& object) const { return string_at(object, {"metadata", "name"}); }

  ViewState& state_;
  WatchHealth& health_;
  std::map<std::string, Facts> listed_;
};

class KeptPods final : public KeptKind<PodFacts> {
 public:
  using KeptKind::KeptKind;

  void begin_list() override {
    own_.clear();
    KeptKind::begin_list();
  }
  void add_listed(Json pod) override {
    if (is_own(pod)) own_[string_at(pod, {"metadata", "name"})] = pod;
    KeptKind::add_listed(std::move(pod));
  }
  void end_list() override {
    state_.listener.on_pods(std::exchange(own_, {}));
    KeptKind::end_list();
  }
  void change(Json pod, bool deleted) override {
    if (is_own(pod)) state_.listener.on_pod(pod, deleted);
    KeptKind::change(std::move(pod), deleted);
  }
  bool do_without() override { return false; }

 private:
  bool is_own(const Json& pod) const { return is_pod_of_site(pod, state_.namespace_name, state_.site); }
  std::optional<PodFacts> facts_of(const Json& pod) const override {
    return pod_facts(pod, state_.namespace_name, state_.site);
  }
  std::map<std::string, PodFacts>& kept() override { return state_.facts.pods; }
  std::string key_of(const Json& pod) const override {
    return string_at(pod, {"metadata", "namespace"}) + "/" + KeptKind::key_of(pod);
  }

  std::map<std::string, Json> own_;
};

class KeptNodes final : public KeptKind<NodeFacts> {
 public:
  using KeptKind::KeptKind;

  bool do_without() override {
    state_.update([&] {
      state_.facts.nodes.reset();
      return health_.is_listed = true;
    });
    return true;
  }

 private:
  std::optional<NodeFacts> facts_of(const Json& node) const override { return node_facts(node); }
  std::map<std::string, NodeFacts>& kept() override {
    auto& nodes = state_.facts.nodes;
    return nodes ? *nodes : nodes.emplace();
  }
};

// Keeps the namespace's quotas or LimitRanges. If the site may not read them, it assumes that there are none.
template <class Facts, Facts (*facts_from)(const Json&), std::map<std::string, Facts> ClusterFacts::*member>
class KeptRules final : public KeptKind<Facts> {
 public:
  using KeptKind<Facts>::KeptKind;

  bool do_without() override {
    this->begin_list();
    this->end_list();
    return true;
  }

 private:
  std::optional<Facts> facts_of(const Json& object) const override { return facts_from(object); }
  std::map<std::string, Facts>& kept() override { return this->state_.facts.*member; }
};
using KeptQuotas = KeptRules<QuotaFacts, quota_facts, &ClusterFacts::quotas>;
using KeptRanges = KeptRules<RangeFacts, range_facts, &ClusterFacts::ranges>;

}  // namespace

struct ClusterView::Parts {
  template <class Kind>
  void follow(ApiClient& client, std::size_t number, std::vector<std::string> paths) {
    threads.emplace_back([this, &client, number, paths = std::move(paths)] {
      name_this_thread("cluster watch");
      Kind kind(state, number);
      list_and_watch(client, paths, kind, stop);
    });
  }

  Patience patience{};
  ViewState state;
  StopFlag stop;
  std::vector<std::thread> threads;
};

ClusterView::ClusterView(ApiClient& client, const SiteName& site, Listener listener, Patience patience)
    : parts_(std::make_unique<Parts>()) {
  parts_->patience = patience;
  parts_->state.namespace_name = client.namespace_name();
  parts_->state.site = site.value;
  parts_->state.listener = std::move(listener);
  parts_->follow<KeptPods>(client, 0, {"/api/v1/pods", client.path_of("pods")});
  parts_->follow<KeptNodes>(client, 1, {"/api/v1/nodes"});
  parts_->follow<KeptQuotas>(client, 2, {client.path_of("resourcequotas")});
  parts_->follow<KeptRanges>(client, 3, {client.path_of("limitranges")});
}

ClusterView::~ClusterView() {
  parts_->stop.raise();
  for (auto& thread : parts_->threads) thread.join();
}

std::optional<Result<FoundPools>> ClusterView::find_pools(PoolFinder& finder) const {
  const std::lock_guard lock(parts_->state.mutex);
  if (!parts_->state.is_listed()) return std::nullopt;
  return finder.find_in(parts_->state.facts);
}

ClusterLoad ClusterView::load(const std::vector<PodPool>& pools, const AvoidedNodes& avoided) const {
  const auto& state = parts_->state;
  const std::lock_guard lock(state.mutex);
  auto report = cluster_load(pools, state.facts, Instant{Duration(boottime_us())}, avoided);
  const auto& worst = state.longest_silent();
  const auto now = SteadyClock::now();
  if (worst.silent_since <= now - parts_->patience.problem) report.problem = worst.problem;
  report.given_up = worst.silent_since <= now - parts_->patience.give_up;
  if (report.problem.empty() && !state.is_listed()) report.problem = "the API server has not listed the cluster yet";
  return report;
}

}  // namespace hansa::kubernetes
