#include "tests/sim/clone.hpp"

namespace hansa::sim {

Clone::Clone(CheckedFederation& federation, const SimSiteOptions& options)
    : federation_(federation), name_(options.controller.site), keys_(name_.value), site_(options, surroundings()) {
  if (options.spares_runs) site_.copy_runs_of(federation.site(name_));
}

SimSurroundings Clone::surroundings() {
  const auto ignore = [](const auto&...) {};
  const auto send = [this](const SiteName& from, const SiteName& to, const Message& message) {
    carry(to, federation_.site(to), from, message);
  };
  const auto restart = [this](const SiteName&, void (SimSite::*how)()) {
    (site_.*how)();
    give_all_back();
    start();
  };
  const auto check_record = [this](const SiteName&, const StoreRecord& record) {
    const auto* run = std::get_if<PutRun>(&record);
    if (run == nullptr || !run->record.spared) return;
    ++runs_spared_;
    if (!run->record.unconfirmed || run->record.stopping) federation_.checker().broken("the clone took over a run");
  };
  return {.timeline = federation_.timeline(),
          .log = federation_.log(),
          .signatures = keys_,
          .send = send,
          .reachable = [this](const SiteName&, const SiteName& peer) { return taken_.contains(peer); },
          .plan = [](const RunKey&) { return RunPlan{}; },
          .durable = check_record,
          .leaves = ignore,
          .started = [this](const auto&...) { federation_.checker().broken("the clone started a job"); },
          .ended = ignore,
          .falls = restart};
}

void Clone::start() {
  std::vector<KnownSite> peers;
  for (const auto& peer : federation_.sites()) {
    if (peer->name() != name_) peers.push_back({peer->name(), FakeSignatures::identity_of(peer->name().value)});
  }
  site_.start(peers);
}

void Clone::stop() {
  site_.crash();
  give_all_back();
}

void Clone::take(const SiteName& peer) {
  if (taken_.insert(peer).second) hand_over(peer, federation_.site(name_), site_);
}

void Clone::give_all_back() {
  for (const auto& peer : std::exchange(taken_, {})) hand_over(peer, site_, federation_.site(name_));
}

void Clone::hand_over(const SiteName& peer, SimSite& loser, SimSite& winner) {
  loser.link(peer, false);
  federation_.site(peer).link(name_, false);
  greeted_.erase(peer);
  winner.link(peer, true);
  federation_.site(peer).link(name_, true);
}

std::vector<Message> Clone::route(const SiteName& from, const SiteName& to, Message message) {
  if (from == name_ && taken_.contains(to)) return {};
  if (to != name_ || !taken_.contains(from)) return {std::move(message)};
  carry(from, site_, from, message);
  return {};
}

// On the clone's connection with `peer`: in order, and nothing of the clone before its Hello (W7).
void Clone::carry(const SiteName& peer, SimSite& to, const SiteName& from, const Message& message) {
  if (from == name_ && std::holds_alternative<Hello>(message)) greeted_.insert(peer);
  if (from == name_ && !greeted_.contains(peer)) return;
  federation_.timeline().after(std::chrono::milliseconds(5), [this, peer, &to, from, message] {
    if (taken_.contains(peer)) to.receive(from, message);
  });
}

}  // namespace hansa::sim
