// What the market asks of whoever composes it: links, and this site's own queue. Only answers, never acts.
#pragma once

#include <optional>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/words.hpp"

namespace hansa {

struct Bid;
struct Call;
struct HomeOffer;

struct LinkFacts {
  MemberState state = MemberState::failed;
  bool connected = false;       // a message sent now would leave
  Duration rtt{0};              // measured; 0: not yet
  double bytes_per_second = 0;  // measured for bulk data; 0: not yet
};

// 0 is no cap.
constexpr std::uint64_t lower_cap(std::uint64_t one, std::uint64_t other) {
  return one == 0 || (other != 0 && other < one) ? other : one;
}

class MarketView {
 public:
  virtual ~MarketView() = default;

  virtual LinkFacts link(const SiteName& site) const = 0;
  // This site's cap on transfers with a peer, in bytes a second.
  virtual std::uint64_t bandwidth_to(const SiteName&, WallTime) const { return 0; }
  // This site reaches no peer: it asks for no bids.
  virtual bool isolated() const = 0;
  // When a job that waits in this site's own queue, or in another's, is expected to start there; nothing when it waits
  // there no more.
  // Of equal jobs the one that was placed first is expected no later than the others.
  virtual std::optional<Instant> home_start(const JobId& job, Instant now) = 0;
  // How often it was taken out of a queue for another one.
  virtual std::uint32_t moves_of(const JobId&) const { return 0; }
  // What this site's jobs would ask for with this one, in percent of the site's own size; 0: unknown.
  virtual std::uint32_t load_with(const JobRequest&) const { return 0; }
  // For fair shares: what hosts are told of the job's owner, and whether an owner has clearly used less than another.
  virtual Shared<ShareClaim> claim_for(Instant, const JobRequest&) const { return {}; }
  virtual ShareId owner_of(const JobRequest&) const { return 0; }
  virtual bool goes_before(ShareId, ShareId, Instant) const { return false; }
  // What promises of this peer cost this site on average (reputation.hpp).
  virtual Duration expected_delay(const SiteName&, Instant) const { return Duration{0}; }
  // How fast the job runs on which model.
  virtual std::vector<ModelSpeed> speeds_of(const JobRequest& request) const { return request.wishes.speeds; }
  // How many further tasks of its array will take this one's turn, one after the other.
  virtual double tasks_behind(const JobId&) const { return 0; }
  // Why none of the call's jobs can pay for this bid; nothing when one can.
  virtual std::optional<Reason> why_not_paid(Now, const Call&, const SiteName&, const Bid&) { return std::nullopt; }
  // Whether the job's user has prices of this site's own, and may not learn those of hosts.
  virtual bool resells(const JobRequest&) const { return false; }
  // What such a user pays for an hour of the offer.
  virtual double selling_price(const JobRequest&, const HomeOffer&) const { return 0; }
  // Why this site's operator keeps the job from leaving for there; nothing when it may.
  virtual std::optional<Reason> why_not_sent(const JobRequest&, const SiteName&) const { return std::nullopt; }
  // Why the job's files could not travel to the site now; nothing if they could, or if it has none.
  virtual std::optional<Reason> why_no_files(const JobRequest&, const SiteName&) const { return std::nullopt; }
  virtual bool may_have_system(const JobSystem&, const SiteName&) const { return false; }
  // The same two for the unnamed sites of a region behind a centre.
  virtual std::optional<Reason> why_not_sent_behind(const JobRequest&, const SiteName& /*centre*/,
                                                    const std::string& /*region*/) const {
    return std::nullopt;
  }
  virtual bool may_have_system_in(const std::string& /*region*/) const { return false; }
  // What the policy has against running the job here: its image, or the network of an organisation's job.
  virtual std::optional<Reason> against_own_job(const JobRequest&) const { return std::nullopt; }
};

}  // namespace hansa
