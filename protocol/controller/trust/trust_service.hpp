// TrustService: what an operator decides about the federation and its members, and what is shown of it.
//
// The rules are those of Admissions; here a call becomes one of its deeds, and its state a view for people. What needs
// the network or the key files is carried out around the brain, and told to it when it is done.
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
  // What the rest of the site does for a decision about trust.
  struct Site {
    // Its record names this key from now on.
    std::function<void(const TransportKey& key)> announce_key;
    // The newest protocol version in the record of a site, or of this one; 1 while none is known.
    std::function<ProtocolVersion(const SiteName& site)> version_of;
  };

  // `admissions` is null when the site was built without trust. All that is referred to outlives the service.
  TrustService(SiteName self, const IdentityKey& identity, Admissions* admissions, PeerDirectory& peers, IdSource& ids,
               const Reputation& reputation, Site site)
      : self_(std::move(self)),
        identity_(identity),
        admissions_(admissions),
        peers_(peers),
        ids_(ids),
        reputation_(reputation),
        site_(std::move(site)) {}

  // Why this caller may not have this done here; nothing when it may.
  std::optional<Error> refuse(const Caller& caller, const TrustCall& call) const;
  ApiReply call(Now now, const TrustCall& call, Effects& out);

  // Why the federation lets this site in no more, if so, and what to do.
  std::string lost_standing() const;
  // When this site's certificate ends; unknown in no federation.
  WallTime membership_expires() const;
  // Too few sponsors, or no other member.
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
