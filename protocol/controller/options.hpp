// The knobs of a site's brain, gathered: each machine documents its own.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/provisions.hpp"
#include "hansa/types/site.hpp"
#include "protocol/admission/options.hpp"
#include "protocol/billing/records/options.hpp"
#include "protocol/capacity/digest_publisher.hpp"
#include "protocol/copies/copier.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/market/call_quota.hpp"
#include "protocol/market/options.hpp"
#include "protocol/market/promises.hpp"
#include "protocol/membership/options.hpp"
#include "protocol/wire/versions.hpp"

namespace hansa {

struct CentreOptions {
  double margin = 0;                     // what the centre adds to the prices behind it: 0.1 is a tenth
  std::optional<Duration> sums_every{};  // how often it asks its outer peers; by default in each period of gossip
};

struct ControllerOptions {
  SiteName site;
  std::string region;
  std::string version;  // of this build, for people
  std::string backend;  // its kind, for people
  std::vector<std::string> labels;
  std::vector<std::string> own_modules;  // as labels: those of its own users, also if no guest has them
  std::set<std::string> programs;        // that guests find; empty: unknown
  const Provider* provider = nullptr;    // null: this site runs no programs
  std::vector<std::string> datasets;     // what data lies here, by name
  std::vector<std::string> endpoints;
  std::vector<std::string> bulk_endpoints;
  TransportKey transport_key;
  ProtocolRange protocol = spoken_versions;
  const VolumeEstimator* volumes = nullptr;  // null: this site has no cache
  const SystemGuard* systems = nullptr;      // null: this site publishes none
  std::uint64_t copy_bytes_per_second = 0;   // at which each node of a run gets its volumes; 0: they need no copy

  MembershipOptions membership;
  AdmissionOptions admission;
  PublisherOptions publisher;
  MarketOptions market;
  PromiseOptions promises;
  ReputationOptions reputation;
  OriginOptions origin;
  HostOptions host;
  CopierOptions copier;
  ShelfOptions shelf;
  CustodianOptions custodian;
  BillingOptions billing;
  std::optional<CentreOptions> centre;  // set at a centre

  // How long units that can start now are held for a bid: as long as a decision and an award take. Raising it keeps
  // units idle for callers that vanish; at least three round trips.
  Duration bid_hold = std::chrono::seconds(2);
  // How long a bid may be taken up. Raising it forgives slow origins; the promise in it ages.
  Duration bid_valid = std::chrono::seconds(10);
  CallQuotaOptions calls;
  // Live bids of one caller, and of all: past them a call is declined as overloaded.
  std::size_t bids_per_caller_max = 4'096;
  std::size_t bids_max = 16'384;
  // How often what changed of peers' reputations is written down: as much is forgotten in a crash.
  Duration keep_reputation_every = std::chrono::minutes(1);
  // Whether queues follow fair shares. Usage is counted either way.
  bool fair_shares = true;
  // Jobs of this origin that are not final. A submission past it is refused.
  std::size_t jobs_max = 1'000'000;
  std::uint64_t disk_free_min = 0;
  std::uint64_t chunk_store_bytes_max = UINT64_MAX;
  // A new job that is made of an ended one is not held to its user's limits.
  bool reruns_pass_limits = false;
  // Jobs without --mem tell hosts how large their node at home is (ResourceRequest::home_node).
  bool names_home_node = false;
  // It is a platform that sends organisations' jobs also to hosts without a sandbox.
  bool uses_hosts_without_sandbox = false;
  // A job that no known site fits is refused once every configured peer was heard, or the last one was added so long
  // ago; at the start all are added.
  Duration know_peers_within = std::chrono::seconds(15);
  // How long after that a list of sites is said to be about to change. People wait for it: two seconds at most.
  Duration greet_peers_within = std::chrono::seconds(2);
};

}  // namespace hansa
