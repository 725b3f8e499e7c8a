#include "tests/sim/checked_federation.hpp"

#include "protocol/centre/centre.hpp"
#include "src/simulator/engine/event_text.hpp"
#include "src/simulator/engine/fake_signatures.hpp"

namespace hansa::sim {
namespace {

template <class Said>
std::string rank_of(const Said& said) {
  if constexpr (std::is_same_v<Said, SiteRecord>) {
    return std::to_string(said.incarnation.value) + "." + std::to_string(said.version);
  } else {
    return std::to_string(said.incarnation.value) + "." + std::to_string(said.version.value);
  }
}

void count_idle_units_as_unavailable(const std::vector<Pool>& pools, std::vector<PoolDigest>& digests) {
  for (std::size_t i = 0; i < digests.size(); ++i) {
    if (auto& counts = digests[i].counts) counts->unavailable = pools[i].units() - counts->used;
  }
}

// `pools`: what the planner of `seen` says now, not what it last announced.
std::string fault_in_view(const Controller& viewer, const Controller& seen, const std::vector<PoolDigest>& pools) {
  const auto* record = seen.membership().own_record();
  const auto* told = seen.membership().own_digest();
  if (!record || !told) return "it has not announced itself";
  const auto* member = viewer.membership().find(record->value.site);
  if (!member || member->state != MemberState::alive) return "not alive";
  if (member->record->value != record->value)
    return "record " + rank_of(member->record->value) + ", not its own " + rank_of(record->value);
  if (!member->digest) return "no digest";
  if (member->digest->value != told->value)
    return "digest " + rank_of(member->digest->value) + ", not its own " + rank_of(told->value);
  if (seen.centre() == nullptr && told->value.pools != pools) return "other capacity than it has";
  if (told->value.draining != seen.is_closed_to_guests()) return "open where it is closed, or the reverse";
  const auto* placed_by = viewer.capacity().find(record->value.site);
  if (!placed_by || placed_by->digest != member->digest->value) return "jobs are placed by another digest";
  return {};
}

}  // namespace

MoneyChecker& CheckedFederation::check_money() {
  if (!money_) money_ = std::make_unique<MoneyChecker>(*this, checker_);
  return *money_;
}

void CheckedFederation::on_durable(const SiteName& at, const StoreRecord& record) {
  if (const auto passage = passage_in(record)) {
    aliases_.learn(*passage);
    checker_.passed(at, aliases_.at_origin(passage->run), *passage);
    if (money_) money_->passed(at, *passage);
  }
  // A snapshot spares the runs that it lacks before a peer can tell it that it is one. It must not go on with them.
  const auto* run = std::get_if<PutRun>(&record);
  if (run == nullptr || !run->record.unconfirmed || !rolled_back_.contains(at))
    checker_.durable(at, aliases_.at_origin(record));
  loans_.durable(record);
  if (money_) money_->durable(at, record);
  rentals_->durable(at, record);
}

void CheckedFederation::on_send(const SiteName& from, const Send& send) {
  if (site(from).is_centre()) {
    checker_.leaves_centre(from, aliases_.at_origin(send));
  } else {
    checker_.leaves(from, aliases_.at_origin(send));
  }
  if (money_) money_->leaves(from, send);
  if (listener_) listener_(send);
  if (!site(from).options().federation.empty()) check_link(site(from), send);
}

// Searches the bytes that cross an outer link for the names and keys of sites that are no centres. A store's id holds a
// part of its site's key.
void CheckedFederation::check_link(const SimSite& from, const Send& send) {
  const auto& to = site(send.to);
  if (from.is_member_with(to)) return;
  const auto said = from.name().value + " said " + brief(send.message) + " to " + to.name().value;
  if (!from.is_peer_of(to)) return checker_.broken(said + ", which is not its peer");
  const auto bytes = encode_frame(spoken_versions.newest, {send.message});
  for (const auto& member : sites()) {
    if (member->is_centre()) continue;
    const auto key = FakeSignatures::identity_of(member->name().value).bytes;
    const auto store = member->disk().id().bytes;
    if (bytes.contains(member->name().value) || bytes.contains(std::string(key.begin(), key.begin() + 6)) ||
        bytes.contains(std::string(store.begin(), store.end())))
      checker_.broken(said + ", and gave " + member->name().value + " away");
  }
}

void CheckedFederation::on_run_started(const SimSite& at, const StartRun& command) {
  auto as_submitted = command;
  as_submitted.run = aliases_.at_origin(command.run);
  checker_.started(at.name(), as_submitted, at.pools());
  for (const auto& name : aliases_.names_of(command.run)) {
    if (money_) money_->started(name);
  }
  rentals_->started(at.name(), command);
}

void CheckedFederation::on_run_ended(const SiteName& at, const RunKey& run) {
  checker_.ended(at, aliases_.at_origin(run));
  loans_.ended(site(at).machine(), run);
  for (const auto& name : aliases_.names_of(run)) {
    if (money_) money_->ended(name);
  }
}

void CheckedFederation::on_impairment(Impairment impairment, const SimSite& from, const SimSite& to,
                                      const Message& message) {
  constexpr Fault faults[] = {Fault::lost, Fault::repeated, Fault::late};
  count_message(coverage_, faults[static_cast<std::size_t>(impairment)], from, to, message);
}

void CheckedFederation::crash(SimSite& site, void (SimSite::*how)()) {
  Coverage struck;
  count_site(struck, Fault::crash, sites(), site);
  const auto store = site.disk().id();
  Federation::crash(site, how);
  checker_.crashed(site.name());
  count_crash(site, how, struck);
  if (money_ && how == &SimSite::lose_disk) money_->disk_lost(site.name(), DiskLoss::wiped);
  if (how == &SimSite::lose_disk) rentals_->wiped(site.name());
  if (how != &SimSite::become_restored) return;
  const auto lost = rolled_back_.extract(site.name());
  if (!lost) return checker_.broken(site.name().value + " took its own journal for a copy");
  checker_.restored(site.name(), lost.mapped(), store, site.disk().load().jobs);
}

void CheckedFederation::restore(SimSite& site, const DiskImage& backup) {
  const auto lost = site.disk().id();
  if (site.is_up()) count(Fault::lost_disk, site);
  site.is_up() ? Federation::crash(site, &SimSite::lose_disk) : site.lose_disk();
  site.restore(backup);
  checker_.restored(site.name(), lost, backup.store, site.disk().load().jobs);
  if (money_) money_->disk_lost(site.name(), DiskLoss::restored);
}

void CheckedFederation::roll_back(SimSite& site, const DiskImage& snapshot) {
  rolled_back_[site.name()] = site.disk().id();
  crash(site, &SimSite::lose_power);
  site.put_back(snapshot);
  if (money_) money_->disk_lost(site.name(), DiskLoss::rolled_back);
}

// What a write came to is known only now.
void CheckedFederation::count_crash(const SimSite& site, void (SimSite::*how)(), const Coverage& struck) {
  auto fault = Fault::crash;
  if (how == &SimSite::lose_power) fault = Fault::power_cut;
  if (how == &SimSite::lose_disk) fault = Fault::lost_disk;
  if (how == &SimSite::fail_store) fault = Fault::failed_write;
  coverage_.add(struck, Fault::crash, fault);
  const auto landed = site.last_write_landed();
  if (landed && how != &SimSite::lose_disk) {
    coverage_.add(struck, Fault::crash, *landed ? Fault::landed_write : Fault::torn_write);
  }
}

std::vector<std::string> CheckedFederation::unrest() const {
  std::vector<std::string> found;
  for (const auto& id : checker_.unfinished()) found.push_back("job " + brief(id) + " has no end");
  for (const auto& site : sites()) leftovers(*site, found);
  if (found.empty()) found = rentals_->unrest();
  return found.empty() && money_ ? money_->unrest() : found;
}

std::vector<std::string> CheckedFederation::await_true_views() {
  const auto patience = timeline().now() + std::chrono::minutes(15);
  auto wrong = wrong_views();
  while (!wrong.empty() && !is_stopped() && timeline().now() < patience) {
    run_until(timeline().now() + std::chrono::seconds(1));
    wrong = wrong_views();
  }
  return wrong;
}

std::vector<std::string> CheckedFederation::wrong_views() const {
  std::vector<std::string> found;
  for (const auto& site : sites()) {
    if (!site->is_up()) return {site->name().value + " is down"};
  }
  for (const auto& seen : sites()) {
    auto pools = seen->planner().clone()->digest(timeline().now());
    if (seen->controller().is_closed_to_guests()) count_idle_units_as_unavailable(seen->planner().pools(), pools);
    for (const auto& viewer : sites()) {
      if (viewer == seen || !viewer->is_member_with(*seen)) continue;
      const auto fault = fault_in_view(viewer->controller(), seen->controller(), pools);
      if (!fault.empty())
        found.push_back("at rest, " + viewer->name().value + " sees " + seen->name().value + ": " + fault);
    }
  }
  return found;
}

void CheckedFederation::leftovers(const SimSite& site, std::vector<std::string>& found) const {
  const auto& name = site.name().value;
  if (!site.is_up()) return found.push_back(name + " is down");
  if (!site.is_written()) found.push_back(name + " waits for its disk");
  for (const auto& [id, job] : site.controller().origin().jobs()) {
    const auto* ended = std::get_if<Ended>(&job.record.state);
    if (!ended) {
      found.push_back("job " + brief(id) + " of " + name + " has not ended: " + brief(StoreRecord{PutJob{job.record}}) +
                      " (" + job.record.reason.text() + "; " + to_text(site.controller().origin().waiting_reason(id)) +
                      ")");
    }
    if (ended && !ended->outputs_home) found.push_back("outputs of " + brief(id) + " are not home");
    if (!job.record.duties.empty()) found.push_back("job " + brief(id) + " of " + name + " has duties open");
  }
  leftover_runs(site, found);
  leftover_units(site, found);
  if (site.is_centre()) leftover_passages(site, found);
}

void CheckedFederation::leftover_passages(const SimSite& site, std::vector<std::string>& found) {
  const auto& centre = *site.controller().centre();
  for (const auto& [run, passage] : centre.transit().passages()) {
    const auto what = site.name().value + " has the passage of " + brief(run);
    if (!passage.is_over()) found.push_back(what + " open");
    if (passage.is_over() && !passage.is_answered) found.push_back(what + " unanswered");
    if (passage.owes_charge) found.push_back(what + " not charged");
  }
  if (!centre.broker().is_idle()) found.push_back(site.name().value + " has calls or bids out");
}

void CheckedFederation::leftover_runs(const SimSite& site, std::vector<std::string>& found) const {
  const auto& name = site.name().value;
  const auto& host = site.controller().host();
  for (const auto& [key, run] : host.runs()) {
    if (run.record.answered && !run.record.stopping) continue;
    found.push_back(name + " has " + brief(StoreRecord{PutRun{run.record}}) + " unanswered");
  }
  if (host.bidder().live_count() > 0) found.push_back(name + " has bids out");
  if (site.controller().moves_held() > 0) found.push_back(name + " holds bids for moves");
  if (site.machine().alive() > 0) found.push_back(name + " has runs alive");
}

void CheckedFederation::leftover_units(const SimSite& site, std::vector<std::string>& found) const {
  const auto& name = site.name().value;
  if (site.planner().queue_length() > 0) found.push_back(name + " has runs in its queue");
  const auto planner = site.planner().clone();
  const auto digest = planner->digest(timeline().now());
  for (std::size_t i = 0; i < digest.size(); ++i) {
    if (digest[i].units_free != site.pools()[i].units())
      found.push_back(name + " has units taken in " + digest[i].pool);
  }
}

}  // namespace hansa::sim
