// Broker: a centre's part in the market. It repeats a call to the best few sites on its other side, and passes their
// best bids back with its margin. So the start, the price and the held units of each bid are a real host's.
//
// It keeps nothing on disk. A bid that it has passed on is a bid of its own (H2), tied to the host's.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "hansa/ports/ids.hpp"
#include "hansa/score.hpp"
#include "protocol/centre/neighbours.hpp"
#include "protocol/centre/pseudonyms.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/bidder.hpp"
#include "protocol/market/call.hpp"
#include "protocol/market/passing_over.hpp"

namespace hansa {

namespace billing {
class Credit;
}

class Broker {
 public:
  // A host's bid for one task, as the centre has passed it on.
  struct Offer {
    SiteName host;
    StoreId host_store;
    BidId bid;
    std::string host_pool;
    std::string pool;  // the summed one
    std::uint64_t units = 0;
    Shared<Terms> bought;
    Shared<Terms> sold;
    bool gets_system = false;  // the call to the host had the job's published system
  };
  // All of these must outlive the broker.
  struct Parts {
    const ControllerOptions& options;
    const SiteCondition& condition;
    const Neighbours& neighbours;
    const Pseudonyms& pseudonyms;
    const SitePolicy& policy;
    const Score& score;
    billing::Credit& credit;
    IdSource& ids;
  };

  Broker(const StoreId& store, Parts parts, Rng rng);

  void step(Now now, const SiteName& from, const CallForBids& call, Effects& out);
  // These two return false for a call that is not open here.
  bool step(Now now, const SiteName& from, const Bid& bid, Effects& out);
  bool step(Now now, const SiteName& from, const Decline& decline, Effects& out);
  // The bid is void, and the host's is released.
  void release(const SiteName& caller, const BidId& bid, Effects& out);
  void release_all(Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return earlier_of(closings_.next(), bidder_.deadline()); }

  bool is_live(const BidId& bid, const SiteName& caller) const { return bidder_.is_live(bid, caller); }
  // Uses a live bid up. Returns nothing, and releases it, if the award is not what was offered or exceeds the credit.
  std::optional<Offer> take(const SiteName& from, const AwardTask& task, Effects& out);
  // A host that keeps failing is not asked for a while (H15).
  void host_failed(Instant now, const SiteName& host);
  void host_succeeded(const SiteName& host) { passing_over_.succeeded(host); }
  bool is_idle() const { return calls_.empty() && offers_.empty(); }

 private:
  struct Candidate {
    const CapacityView::Site* site = nullptr;
    std::vector<std::string> regions;
    std::vector<std::string> regions_with_system;
    Outlook outlook;  // of its best pool
    std::size_t pools = 0;
    Duration round_trip{0};
    OfferRank rank;
  };
  // A call that was repeated. `call` holds the answers, and the request as the other side got it.
  struct Repeated {
    SiteName caller;
    CallForBids original;
    Call call;
    std::map<SiteName, std::vector<std::string>> regions;  // in which each site may have the job run
    std::set<SiteName> sites_with_system;
  };

  // broker_calls.cpp
  std::optional<Decline> why_not_repeated(Now now, const SiteName& from, const CallForBids& call);
  std::vector<Candidate> find_candidates(Now now, const SiteName& from, const CallForBids& call,
                                         const JobRequest& passed, Reason& against);
  std::optional<Reason> why_not_asked(Now now, const CapacityView::Site& site, const JobRequest& request) const;
  std::optional<Reason> weigh(Now now, const SiteName& from, const CallForBids& call, Candidate& candidate);
  void keep_best(const CallForBids& call, std::vector<Candidate>& candidates) const;
  void repeat(Now now, Repeated& repeated, const Candidate& candidate, Effects& out) const;

  // broker.cpp
  void close(Now now, CallId id, Effects& out);
  std::vector<const AskedSite*> best_bids(Now now, const Repeated& repeated) const;
  const Pool* allowed_pool(const Repeated& repeated, const AskedSite& asked) const;
  Bid resold(Now now, const Repeated& repeated, const AskedSite& asked) const;
  void offer(Now now, const Repeated& repeated, const AskedSite& asked, Bid& bid, Amount& offered);
  Decline decline_of(const Repeated& repeated) const;
  void release_dead(Effects& out);

  StoreId store_;
  Parts of_;
  Rng rng_;
  CallQuota quota_;
  PassingOver passing_over_;
  CallId last_call_;
  std::map<CallId, Repeated> calls_;
  Timers<CallId> closings_;
  Bidder bidder_;
  std::map<BidId, Offer> offers_;
};

}  // namespace hansa
