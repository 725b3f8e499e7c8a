// Clone: a second machine with the name, the keys and an earlier journal of a site. It and its original take each
// peer's connection from each other. It may start no job. A clone that spares runs has a copy of their folder, so no
// fence holds it back. It may take none of them up.
#pragma once

#include <set>

#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

class Clone {
 public:
  Clone(CheckedFederation& federation, const SimSiteOptions& options);

  SimSite& site() { return site_; }
  std::size_t runs_spared() const { return runs_spared_; }
  void start();
  void stop();
  void take(const SiteName& peer);
  void give_all_back();
  // For FederationOptions::tamper.
  std::vector<Message> route(const SiteName& from, const SiteName& to, Message message);

 private:
  SimSurroundings surroundings();
  void hand_over(const SiteName& peer, SimSite& loser, SimSite& winner);
  void carry(const SiteName& peer, SimSite& to, const SiteName& from, const Message& message);

  CheckedFederation& federation_;
  const SiteName name_;
  const FakeSignatures keys_;
  std::set<SiteName> taken_, greeted_;  // peers whose connection the clone has, and has greeted on
  std::size_t runs_spared_ = 0;
  SimSite site_;
};

}  // namespace hansa::sim
