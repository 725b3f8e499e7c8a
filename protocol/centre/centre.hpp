// Centre: a site that joins its federation to others. It owns and wires the machines of this folder, and passes each
// message to the one that it concerns.
//
// Members see one bidder whose pools are the other regions. The centres of other federations see the same of this one.
// A centre runs no job and stores no file. Contract: docs/contributors/protocol/11-centres.md.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "hansa/ports/store.hpp"
#include "protocol/centre/broker.hpp"
#include "protocol/centre/passed_charges.hpp"
#include "protocol/centre/summary.hpp"
#include "protocol/controller/store_book.hpp"

namespace hansa {

class Centre {
 public:
  // The other parts of the site. All must outlive the centre.
  struct Parts {
    const ControllerOptions& options;
    const SiteCondition& condition;
    const Signatures& signatures;
    const Score& score;
    IdSource& ids;
    const PeerDirectory& peers;
    const StoreBook& stores;
    Membership& membership;
    CapacityView& capacity;
    const SitePolicy& policy;
    Billing& billing;
    std::function<SiteRecord()> plain_record;  // of this site, as if it were no centre
  };

  Centre(const StoreId& store, Parts parts, Rng rng);
  Centre(const Centre&) = delete;
  Centre& operator=(const Centre&) = delete;
  ~Centre();
  // Call it after Billing is restored.
  void restore(Now now, const StoredState& stored, Effects& out);

  // --- Messages of the market and the handoff. Those that return false leave the message to the rest of the site.
  void step(Now now, const SiteName& from, const CallForBids& message, Effects& out);
  bool step(Now now, const SiteName& from, const Bid& message, Effects& out);
  bool step(Now now, const SiteName& from, const Decline& message, Effects& out);
  void step(Now now, const SiteName& from, const Release& message, Effects& out);
  void step(Now now, const SiteName& from, const AwardTask& task, Effects& out);
  void step(Now now, const SiteName& from, const Revoke& message, Effects& out);
  void step(Now now, const SiteName& from, const FinishedAck& message, Effects& out);
  void step(Now now, const SiteName& from, const Accepted& message, Effects& out);
  void step(Now now, const SiteName& from, const Refused& message, Effects& out);
  void step(Now now, const SiteName& from, const Progress& message, Effects& out);
  void step(Now now, const SiteName& from, const Finished& message, Effects& out);
  void step(Now now, const SiteName& from, const Return& message, Effects& out);
  void step(Now now, const SiteName& from, const AskPassages& message, Effects& out) const;
  void step(Now now, const SiteName& from, const PassagesTold& message, Effects& out);
  // For the messages that only need their run's other name.
  Transit& transit() { return transit_; }
  // Whether this is the name that a run has behind this centre.
  bool has_passed_on(const RunKey& run) const { return is_alias_by(run.job.store, of_.signatures.identity()); }

  // --- Other events.
  // Returns false for an answer that must not be believed.
  bool step(Now now, const SiteName& from, const Sums& message);
  void greeted(const SiteName& site) { search_.greeted(site); }
  void record_learned();
  void policy_changed(Effects& out) { broker_.release_all(out); }
  void forget(Now now, const SiteName& site, Forgotten& counts, Effects& out);
  void follow_peers(Now now);
  // Call it at the end of each step, before Billing::complete().
  void settle(Now now, Effects& out);
  // tick() works on runs, and waits while the journal is in doubt. The outer links are kept up meanwhile.
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;
  OuterLinks& outer() { return outer_; }

  // --- Views.
  const Transit& transit() const { return transit_; }
  const Neighbours& neighbours() const { return neighbours_; }
  const Broker& broker() const { return broker_; }
  // Whether the site is an outer peer, or the origin or host of a passage.
  bool deals_with(const SiteName& site) const;
  // Whether the centre knows every run that this site has given it.
  bool knows_runs_of(const SiteName& origin) const { return search_.links_known_for(origin) >= all_links; }
  // Turns the site's own record into the one that members get.
  void describe(SiteRecord& record) const { for_members_.describe(record); }
  // The centre greets both sides with one record. So it is the first one, which says nothing of any other site.
  const std::optional<SignedRecord>& greeting() const { return greeting_; }
  // Fills in the centre's own pools, and adds the outer peers.
  void complete(Now now, SiteList& list) const;
  // Adds the open passages to the runs of the site.
  void count_runs(SiteStatus& status) const;
  void add_problems(Now now, std::vector<SiteProblem>& problems) const;

 private:
  void open_passage(Now now, const SiteName& from, const AwardTask& task, const Broker::Offer& offer, Effects& out);
  void pass_award_on(const Passage& passage, const AwardTask& task, Effects& out) const;
  bool may_deny_to_host(const SiteName& host) const { return search_.has_heard_all(neighbours_.side_of(host)); }
  void report_silent_hosts(Now now, Effects& out);
  void publish(Now now, Effects& out);
  PassedRunCounts counts() const;

  StoreId store_;
  Parts of_;
  Pseudonyms pseudonyms_{of_.signatures};
  OuterLinks outer_;
  Neighbours neighbours_{of_.signatures.identity(), of_.peers, of_.membership, of_.capacity, outer_};
  Summary for_members_;
  Summary for_outside_;
  Broker broker_;
  Transit transit_{store_, of_.options.host};
  PassageSearch search_{store_, neighbours_, of_.signatures, of_.options.know_peers_within};
  PassedCharges charges_{of_.billing, transit_, search_, neighbours_, pseudonyms_};
  std::optional<SignedRecord> greeting_;
  PassedRunCounts totals_;
  Instant next_look_at_hosts_{};
};

}  // namespace hansa
