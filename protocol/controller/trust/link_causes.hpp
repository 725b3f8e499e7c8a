// LinkCauses: why the link to each peer fails. The status, the log and `hansa site check` all ask here.
//
// Problem: each layer sees only a part. The transport sees a refused key, while the cause is a clock; it sees a closed
// connection, while this site has cut it. Idea: every layer reports here. A cut outweighs what the transport sees while
// it lasts, and what certificates and peers tell outweighs both.
//
// Contract: docs/contributors/protocol/01-wire.md, "Why a link fails".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/controller/trust/peer_reports.hpp"
#include "protocol/controller/trust/trust_service.hpp"

namespace hansa {

// The step of `hansa site check` at which a cause shows: "route", "key", "protocol", "name", "certificate" or "clock".
const char* step_of(const Reason& cause);

class LinkCauses {
 public:
  // `admissions` may be null. `links`: the sites with a working link. All references must outlive this object.
  LinkCauses(SiteName self, Duration skew, const Admissions* admissions, const PeerDirectory& peers,
             const TrustService& trust, const std::set<SiteName>& links)
      : self_(std::move(self)), skew_(skew), admissions_(admissions), peers_(peers), trust_(trust), links_(links) {}

  // --- What happened.
  void link(Now now, const SiteName& peer, bool up);
  // `peer` is empty for an unknown key. `cut_off_for`: for how long one side has cut the link on purpose.
  void failed(Now now, const SiteName& peer, Reason why, Duration cut_off_for = {});
  // Why a connection that greets with this record is of no use; empty if both sites are who their keys say.
  Reason objection_to(const SiteName& peer, const SiteRecord& record) const;
  // Notes such a connection. It stays open, so that its site can learn why, and can leave the federation.
  void set_aside(const SiteName& peer, Reason why) { failures_[peer].objection = std::move(why); }
  bool is_set_aside(const SiteName& peer) const;
  PeerReports& reports() { return reports_; }
  const PeerReports& reports() const { return reports_; }

  // --- Views.
  // Whether a member or an outer peer has a working link.
  bool is_linked(const SiteName& site) const { return links_.contains(site) || outer_links_.contains(site); }
  // Why this site can't work with that one, or may soon be unable to; empty if nothing is known against the link.
  Reason of(Now now, const SiteName& site) const;
  // The causes of all links that have one, apart from those that lie with this site.
  std::map<SiteName, Reason> of_all(Now now) const;
  // The cause that lies with this site itself, and concerns all its links to members; empty if there is none.
  Reason own(Now now) const;
  // Whether a new attempt could bring the link up, or tell something new.
  bool is_worth_dialling(Now now, const SiteName& site) const;
  // It grows with each failure of the link.
  std::uint64_t failure_count(const SiteName& site) const;
  // Whether one side has cut the link on purpose, and the cut lasts.
  bool is_cut_off(Now now, const SiteName& site) const;

 private:
  struct Failure {
    Reason last, objection;
    Instant at;
    std::optional<Instant> cut_until;
    std::uint64_t count = 0;
  };

  Reason of_peer(Now now, const KnownSite& peer) const;
  Reason of_linked(Now now, const SiteName& peer) const;
  Reason of_certificate(const SiteName& site) const;
  Reason own_certificate_there(Now now) const;
  Reason with_names(Reason why, const SiteName& site) const;
  bool is_configured(const SiteName& site) const;
  std::size_t members_that_refuse() const;

  SiteName self_;
  Duration skew_;
  const Admissions* admissions_;
  const PeerDirectory& peers_;
  const TrustService& trust_;
  const std::set<SiteName>& links_;
  std::set<SiteName> outer_links_;  // `links_` has only members
  PeerReports reports_{self_, skew_};
  std::map<SiteName, Failure> failures_;
  Failure of_unknown_key_;
};

}  // namespace hansa
