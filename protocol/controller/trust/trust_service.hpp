// TrustService: what an operator decides about the federation and its members, and what is shown of it.
//
// Admissions has the rules. This class turns API calls into its operations, and its state into views. Steps that need
// the network or the key files are done outside the controller, and reported to it afterwards.
#pragma once

#include <functional>
#include <string>

#include "hansa/ports/ids.hpp"
#include "hansa/types/api.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/market/reputation.hpp"

namespace hansa {

class TrustService {
 public:
  struct Site {
    // Makes the site's record announce this transport key from now on.
    std::function<void(const TransportKey& key)> announce_key;
    // The newest protocol version in the record of a site, or of this one; 1 while none is known.
    std::function<ProtocolVersion(const SiteName& site)> version_of;
  };

  // `admissions` is null when federation is not available on this site. The references must outlive this object.
  TrustService(SiteName self, const IdentityKey& identity, Admissions* admissions, PeerDirectory& peers, IdSource& ids,
               const Reputation& reputation, Site site)
      : self_(std::move(self)),
        identity_(identity),
        admissions_(admissions),
        peers_(peers),
        ids_(ids),
        reputation_(reputation),
        site_(std::move(site)) {}

  // Why this caller may not make this call here; nothing if it may.
  std::optional<Error> refuse(const Caller& caller, const TrustCall& call) const;
  ApiReply call(Now now, const TrustCall& call, Effects& out);

  // Why this site does not count as a member of its federation, and what to do about it; empty if it counts.
  Reason lost_standing() const;
  // Returns the time at which this site's certificate expires; unknown if the site is in no federation.
  WallTime membership_expires() const;
  // A problem if the federation has too few sponsors, or all other members look expired.
  std::optional<SiteProblem> problem_of_members() const;

 private:
  ApiReply act(Now now, const CreateFederation& call, Effects& out);
  ApiReply act(Now now, const Invite& call, Effects& out);
  ApiReply act(Now now, const WithdrawInvitation& call, Effects& out);
  ApiReply act(Now now, const TakeAdmission& call, Effects& out);
  ApiReply act(Now now, const Enrol& call, Effects& out);
  ApiReply act(Now now, const LeaveFederation& call, Effects& out);
  ApiReply act(Now now, const BanSite& call, Effects& out);
  ApiReply act(Now now, const EvictSite& call, Effects& out);
  ApiReply act(Now now, const NameSponsor& call, Effects& out);
  ApiReply act(Now now, const ShowTrust& call, Effects& out);
  ApiReply act(Now now, const AnnounceTransportKey& call, Effects& out);
  ApiReply view_or_error(const Now& now, const Status& done) const;
  TrustView view(const Now& now) const;

  SiteName self_;
  IdentityKey identity_;
  Admissions* admissions_;
  PeerDirectory& peers_;
  IdSource& ids_;
  const Reputation& reputation_;
  Site site_;
};

}  // namespace hansa
