#include "src/simulator/engine/federation.hpp"

#include "src/simulator/engine/event_text.hpp"

namespace hansa::sim {

Federation::Federation(FederationOptions options)
    : options_(std::move(options)),
      log_(timeline_, options_.trace),
      network_(
          timeline_, log_, Rng{options_.seed ^ 0x0e7},
          [this](const SiteName& to, const SiteName& from, const Message& message) {
            find(to)->receive(from, message);
          },
          [this](const SiteName& at, const SiteName& peer, bool up) {
            if (!up || find(peer)->is_up()) find(at)->link(peer, up);
          },
          [this](Impairment impairment, const SiteName& from, const SiteName& to, const Message& message) {
            on_impairment(impairment, *find(from), *find(to), message);
          }) {}

SimSite* Federation::find(const SiteName& name) {
  return by_name_.at(name);
}

void Federation::pass_on(const SiteName& from, const SiteName& to, Message message) {
  if (!options_.tamper) return network_.send(from, to, std::move(message));
  for (auto& said : options_.tamper(from, to, std::move(message))) network_.send(from, to, std::move(said));
}

SimSite& Federation::add(SimSiteOptions options) {
  const auto name = options.controller.site;
  signatures_.push_back(options_.signatures(name));
  sites_.push_back(std::make_unique<SimSite>(
      std::move(options),
      SimSurroundings{
          .timeline = timeline_,
          .log = log_,
          .signatures = *signatures_.back(),
          .send = [this](const SiteName& from, const SiteName& to, Message m) { pass_on(from, to, std::move(m)); },
          .reachable = [this](const SiteName& a,
                              const SiteName& b) { return network_.reachable(a, b) && find(b)->is_up(); },
          .plan = options_.plan,
          .durable =
              [this](const SiteName& at, const StoreRecord& record) {
                if (const auto text = brief(record); !text.empty()) log_.line(at.value + " has on disk: " + text);
                on_durable(at, record);
              },
          .leaves = [this](const SiteName& at, const Send& send) { on_send(at, send); },
          .started = [this](const SiteName& at, const StartRun& command) { on_run_started(*find(at), command); },
          .ended = [this](const SiteName& at, const RunKey& run) { on_run_ended(at, run); },
          .invariant_failed = [this](const SiteName& at,
                                     const InvariantFailed& failure) { on_invariant_failed(at, failure); },
          .falls = [this](const SiteName& at, void (SimSite::*how)()) { fall(*find(at), how); }}));
  auto& added = *sites_.back();
  by_name_.emplace(name, &added);
  for (const auto& other : sites_) {
    if (!added.is_peer_of(*other)) network_.remove_link(name, other->name());
  }
  return added;
}

void Federation::start(SimSite& site) {
  if (site.is_up()) return;
  std::vector<KnownSite> peers;
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    const auto& other = *sites_[i];
    if (&other == &site || !site.is_peer_of(other)) continue;
    peers.push_back(
        {.site = other.name(), .identity = signatures_[i]->identity(), .is_outer = !site.is_member_with(other)});
  }
  site.start(peers);
  for (auto& other : sites_) {
    if (other.get() == &site || !other->is_up() || !network_.connected(site.name(), other->name())) continue;
    site.link(other->name(), true);
    other->link(site.name(), true);
  }
}

void Federation::fall(SimSite& site, void (SimSite::*how)()) {
  crash(site, how);
  timeline_.after(std::chrono::seconds(2), [this, &site] { start(site); });
}

void Federation::crash(SimSite& site, void (SimSite::*how)()) {
  (site.*how)();
  for (auto& other : sites_) {
    if (other.get() != &site && other->is_peer_of(site)) other->link(site.name(), false);
  }
}

void Federation::stall_files(SimSite& a, SimSite& b, bool stalls) {
  for (const auto& [site, other] : {std::pair(&a, &b), std::pair(&b, &a)}) {
    auto& transfers = site->transfers();
    transfers.stalled.erase(other->name());
    if (stalls) transfers.stalled.insert(other->name());
    transfers.break_link = [this, here = site](const SiteName& peer) {
      here->replace_files_link(peer);
      find(peer)->replace_files_link(here->name());
    };
  }
}

void Federation::run_until(Instant limit) {
  while (!is_stopped() && timeline_.step(limit)) {
  }
  if (!is_stopped()) timeline_.pass_to(limit);
}

}  // namespace hansa::sim
