// CopyService: keeps this site's copies at its holders, and says when there are too few of them.
//
// Job records travel through the Copier, and payments, bans and revoked tokens in billing's sealed lists. A member that
// leaves either unanswered is no holder. Contract: docs/contributors/protocol/07-copies.md.
#pragma once

#include <optional>
#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/copies/copier.hpp"
#include "protocol/copies/holder_choice.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

struct Billing;

class CopyService {
 public:
  // All of these must outlive the service.
  struct Parts {
    const Membership& membership;
    const PeerDirectory& peers;
    const SitePolicy& policy;
    const Origin& origin;
    const Signatures& crypto;
    Billing& billing;
  };
  CopyService(const CopierOptions& options, const DaemonId& daemon, Parts parts);

  Copier& copier() { return copier_; }
  const std::vector<SiteName>& holders() const { return choice_.holders(); }

  void link(Now now, const SiteName& peer, bool up);
  // Has the holders reviewed in this step, because a member's state or record has changed.
  void review_soon() { next_review_ = {}; }
  // Reviews the holders at most once a second, and returns whether they have changed. Call it in every step. It needs
  // no timer of its own, because membership's probes cause steps as long as there are members.
  bool review(Now now, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  void add_problems(Now now, std::vector<SiteProblem>& problems) const;
  void fill(SiteFigures& figures) const;

 private:
  std::vector<HolderChoice::Candidate> candidates() const;
  std::size_t wanted() const { return std::min(holders_max_, of_.peers.size()); }

  Parts of_;
  std::size_t holders_max_;
  Copier copier_;
  HolderChoice choice_;
  Instant next_review_{};
  std::size_t peers_ = 0;  // how many there were in the last step
  std::optional<WallTime> too_few_since_;
};

}  // namespace hansa
