#include "tests/sim/checked_federation.hpp"

#include "src/simulation/event_text.hpp"

namespace hansa::sim {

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
  count_crash(site, how, struck);
  if (how != &SimSite::become_restored) return;
  const auto lost = rolled_back_.extract(site.name());
  if (!lost) return checker_.broken(site.name().value + " took its own journal for a copy");
  checker_.restored(site.name(), lost.mapped(), store, site.disk().load().jobs);
}

void CheckedFederation::roll_back(SimSite& site, const StoredState& snapshot) {
  rolled_back_[site.name()] = site.disk().id();
  crash(site, &SimSite::lose_power);
  site.put_back(snapshot);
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
                      " (" + *job.record.reason + "; " + to_text(site.controller().origin().waiting_reason(id)) + ")");
    }
    if (ended && !ended->outputs_home) found.push_back("outputs of " + brief(id) + " are not home");
    if (!job.record.duties.empty()) found.push_back("job " + brief(id) + " of " + name + " has duties open");
  }
  leftover_runs(site, found);
  leftover_units(site, found);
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
