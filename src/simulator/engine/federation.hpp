// Federation: simulated sites and the network between them, in one thread.
//
// A class that wants to watch (tests check invariants and count faults) derives from it and overrides the observers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "src/simulator/engine/network.hpp"
#include "src/simulator/engine/site.hpp"

namespace hansa::sim {

struct FederationOptions {
  std::uint64_t seed = 0;
  bool trace = false;
  std::function<std::unique_ptr<Signatures>(const SiteName& site)> signatures;
  std::function<RunPlan(const RunKey& run)> plan;
  // What really leaves when `from` says this to `to`: a member that means harm says something else, or more, or
  // nothing.
  std::function<std::vector<Message>(const SiteName& from, const SiteName& to, Message message)> tamper;
};

class Federation {
 public:
  explicit Federation(FederationOptions options);
  virtual ~Federation() = default;
  Federation(const Federation&) = delete;
  Federation& operator=(const Federation&) = delete;

  // Sites are added first, then started.
  SimSite& add(SimSiteOptions options);
  void start(SimSite& site);
  // Both ends see the connection go; the site comes back by start().
  virtual void crash(SimSite& site, void (SimSite::*how)());
  // The same, and whoever looks after the machine starts it again.
  void fall(SimSite& site, void (SimSite::*how)());

  Timeline& timeline() { return timeline_; }
  const Timeline& timeline() const { return timeline_; }
  EventLog& log() { return log_; }
  Network& network() { return network_; }
  std::vector<std::unique_ptr<SimSite>>& sites() { return sites_; }
  const std::vector<std::unique_ptr<SimSite>>& sites() const { return sites_; }
  SimSite& site(const SiteName& name) { return *find(name); }

  // From now on the line between the two carries only small messages, or everything again.
  void stall_files(SimSite& a, SimSite& b, bool stalls);

  // Lets time pass up to `limit`, or until is_stopped().
  void run_until(Instant limit);

 protected:
  // Observers: each is told at the moment at which it happens.
  virtual void on_durable(const SiteName&, const StoreRecord&) {}
  virtual void on_send(const SiteName&, const Send&) {}
  virtual void on_run_started(const SimSite&, const StartRun&) {}
  virtual void on_run_ended(const SiteName&, const RunKey&) {}
  virtual void on_impairment(Impairment, const SimSite&, const SimSite&, const Message&) {}
  // Called while the exception is handled: `throw;` passes it on.
  virtual void on_invariant_failed(const SiteName&, const InvariantFailed&) { throw; }
  // True: no further event.
  virtual bool is_stopped() const { return false; }

 private:
  void pass_on(const SiteName& from, const SiteName& to, Message message);
  SimSite* find(const SiteName& name);

  FederationOptions options_;
  Timeline timeline_;
  EventLog log_;
  Network network_;
  std::vector<std::unique_ptr<Signatures>> signatures_;
  std::vector<std::unique_ptr<SimSite>> sites_;
  std::map<SiteName, SimSite*> by_name_;
};

}  // namespace hansa::sim
